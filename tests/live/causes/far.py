"""far.py PORT SERVER_PORT: a relay on loopback. From SIGUSR1 on it holds all bytes for 40 ms, in both directions."""
import asyncio
import signal
import sys

delay = 0


def go_far():
    global delay  # pylint: disable=global-statement
    delay = 0.04


async def copy(reader, writer):
    later = asyncio.get_running_loop().call_later
    try:
        while data := await reader.read(1 << 16):
            later(delay, writer.write, data)
    except ConnectionError:
        pass
    later(delay, writer.close)


async def serve(from_client, to_client):
    from_server, to_server = await asyncio.open_connection("127.0.0.1", int(sys.argv[2]))
    await asyncio.gather(copy(from_client, to_server), copy(from_server, to_client))


async def main():
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, go_far)
    await (await asyncio.start_server(serve, "127.0.0.1", int(sys.argv[1]))).serve_forever()


asyncio.run(main())
