"""Takes clicks by PUT /clicks/ID, and writes them to a topic."""
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"],
                     "enable.idempotence": True})


class Clicks(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        producer.produce("clicks", body, self.path.split("/")[-1])
        self.send_response(202)  # The bug: the record is only in this process's memory.
        self.end_headers()


HTTPServer(("127.0.0.1", int(sys.argv[1])), Clicks).serve_forever()
