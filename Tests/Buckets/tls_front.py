"""HTTPS in front of a server on a machine's loopback, since Garage speaks only HTTP."""

import asyncio
import ssl
import threading
from contextlib import closing, suppress

import loopback
from network import shell


def serve(machine, port, name="localhost"):
    """Returns the endpoint. The machine trusts its certificate, which is for that name only."""
    key, certificate = machine.root / "front.key", machine.path("/etc/ssl/certs/ca-certificates.crt")
    shell(f"openssl req -x509 -newkey ed25519 -nodes -subj /CN={name} -addext subjectAltName=DNS:{name} "
          f"-keyout {key} -out {certificate}")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    listener = loopback.listen(machine)

    async def copy(reader, writer):
        with closing(writer), suppress(OSError):
            while data := await reader.read(1 << 16):
                writer.write(data)
                await writer.drain()

    async def relay(reader, writer):
        inner_reader, inner_writer = await asyncio.open_connection(sock=loopback.connect(machine, port))
        await asyncio.gather(copy(reader, inner_writer), copy(inner_reader, writer))

    async def run():
        await (await asyncio.start_server(relay, sock=listener, ssl=context)).serve_forever()

    threading.Thread(target=asyncio.run, args=[run()], daemon=True).start()
    return f"https://{name}:{listener.getsockname()[1]}"
