"""A few Kafka requests as bytes, made by hand: for input that no client library would send."""
import socket
import struct

PRODUCE, LIST_OFFSETS, METADATA, API_VERSIONS, CREATE_TOPICS = 0, 2, 3, 18, 19


def crc_of_byte(byte):
    for _ in range(8):
        byte = (byte >> 1) ^ (0x82F63B78 if byte & 1 else 0)
    return byte


CRC_OF_BYTE = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data):
    """CRC-32C (Castagnoli)."""
    crc = 0xFFFFFFFF
    for byte in data:
        crc = (crc >> 8) ^ CRC_OF_BYTE[(crc ^ byte) & 255]
    return crc ^ 0xFFFFFFFF


def string(text):
    data = text.encode()
    return struct.pack(">h", len(data)) + data


def header(api, version, correlation=7):
    return struct.pack(">hhi", api, version, correlation) + string("by-hand")


def frame(body):
    return struct.pack(">i", len(body)) + body


def record_batch(value=b"hello", break_crc=False):
    """One record batch v2 with one record."""
    payload = b"\x00" + b"\x00" + b"\x00" + b"\x01" + bytes([len(value) << 1]) + value + b"\x00"
    record = bytes([len(payload) << 1]) + payload
    after_crc = struct.pack(">hiqqqhii", 0, 0, 1, 1, -1, -1, -1, 1) + record
    crc = crc32c(after_crc) ^ (1 if break_crc else 0)
    tail = struct.pack(">ibI", -1, 2, crc) + after_crc
    return struct.pack(">qi", 0, len(tail)) + tail


def varint(number):
    """A zigzag varint."""
    number = number << 1 if number >= 0 else (-number << 1) - 1
    out = b""
    while number > 127:
        out += bytes([number & 127 | 128])
        number >>= 7
    return out + bytes([number])


def record(key=None, value=b"v", time_delta=0, index=0):
    """One record as it lies in a batch."""
    body = b"\0" + varint(time_delta) + varint(index)
    body += varint(-1) if key is None else varint(len(key)) + key
    body += varint(len(value)) + value + varint(0)
    return varint(len(body)) + body


def batch_of(records, count, base_time, newest, attributes=0, producer=(-1, -1, -1)):
    """A batch of `count` records, which are bytes already; `newest`: the time its header says;
    `producer`: its id, epoch and sequence."""
    after_crc = struct.pack(">hiqqqhii", attributes, count - 1, base_time, newest, *producer, count)
    after_crc += records
    tail = struct.pack(">ibI", -1, 2, crc32c(after_crc)) + after_crc
    return struct.pack(">qi", 0, len(tail)) + tail


def first_since(connection, topic, time_ms):
    """The first offset of partition 0 since then, by ListOffsets."""
    body = header(LIST_OFFSETS, 1) + struct.pack(">ii", -1, 1) + string(topic)
    answer = connection.call(frame(body + struct.pack(">iiq", 1, 0, time_ms)))
    return struct.unpack(">q", answer[-8:])[0]


def produce(topic, batch, acks=1, transactional_id=None):
    body = header(PRODUCE, 7) + (string(transactional_id) if transactional_id else b"\xff\xff")
    body += struct.pack(">hi", acks, 5000)
    body += struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, 0)
    return frame(body + struct.pack(">i", len(batch)) + batch)


def produce_error(answer):
    """The error code of the one partition in an answer to produce()."""
    (length,) = struct.unpack_from(">h", answer, 8)
    return struct.unpack_from(">h", answer, 10 + length + 8)[0]


def create_topic(name):
    body = header(CREATE_TOPICS, 2) + struct.pack(">i", 1) + string(name)
    return frame(body + struct.pack(">ihiiib", 1, 1, 0, 0, 5000, 0))


def create_topic_error(answer):
    (length,) = struct.unpack_from(">h", answer, 12)
    return struct.unpack_from(">h", answer, 14 + length)[0]


def metadata():
    return frame(header(METADATA, 1) + struct.pack(">i", -1))


class Connection:
    """One TCP connection to a broker."""

    def __init__(self, address, timeout=5):
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), timeout=timeout)

    def send(self, data):
        self.socket.sendall(data)

    def receive(self):
        """One frame's body, or None when the broker closed the connection."""
        try:
            size = self._exactly(4)
            return None if size is None else self._exactly(struct.unpack(">i", size)[0])
        except ConnectionError:
            return None

    def _exactly(self, count):
        data = b""
        while len(data) < count:
            more = self.socket.recv(count - len(data))
            if not more:
                return None
            data += more
        return data

    def call(self, data):
        self.send(data)
        return self.receive()

    def close(self):
        self.socket.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()
