"""A Celery application whose broker is the master behind Sentinels. `tasks.py` sends tasks, and `celery -A tasks worker` does them."""
import logging
import time

from celery import Celery
from celery.signals import setup_logging

from clients import PASSWORD, SENTINELS, SLOWER, again_and_again, say

app = Celery("tasks", broker=";".join(f"sentinel://:{PASSWORD}@{host}:{port}" for host, port in SENTINELS))
app.conf.update(broker_transport_options={"master_name": "mymaster"}, task_ignore_result=True, worker_redirect_stdouts=False)


class Errors(logging.Handler):
    def emit(self, record):
        """Print an error, but not that of the second connection, which confirms tasks: it is closed at the same moment."""
        if record.name != "py.warnings" and not record.getMessage().startswith("Couldn't ack"):
            say(f"{record.getMessage()} {(record.exc_info or [''] * 2)[1]}")


@setup_logging.connect
def log_errors(**_):
    logging.getLogger().addHandler(Errors(logging.WARNING))


@app.task
def done(number):
    say(number)


def send(number):
    done.apply_async((number,), task_id=f"task-{number}-")
    time.sleep(0.01 * SLOWER)


if __name__ == "__main__":
    again_and_again(lambda: send)
