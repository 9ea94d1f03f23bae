"""The Celery application of writers.py: its broker is the master behind the demo's Sentinels."""
import logging

from celery import Celery
from celery.signals import setup_logging

from demo import HOST, NAME, SECRETS, ports_of
from writers import TIMEOUTS, say

app = Celery("queued", broker=";".join(f"sentinel://:{SECRETS['data']}@{HOST}:{port}" for port in ports_of("sentinel")))
app.conf.update(task_ignore_result=True, worker_redirect_stdouts=False, worker_enable_remote_control=False,
                broker_transport_options={"master_name": NAME, "socket_timeout": 3, "socket_connect_timeout": 1,
                                          "sentinel_kwargs": {"password": SECRETS["sentinel"], **TIMEOUTS}})


class Errors(logging.Handler):
    def emit(self, record):
        if record.name != "py.warnings":
            say("sentinel.celery-worker.b", f"{(record.exc_info or [''] * 2)[1]} {record.getMessage()}")


@setup_logging.connect
def log_errors(**_):
    logging.getLogger().addHandler(Errors(logging.WARNING))


@app.task
def done(number):
    say("sentinel.celery-worker.b", number)
