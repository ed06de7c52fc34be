"""HTTP requests and hand-made Kafka requests."""
import base64
import struct
import urllib.error
import urllib.request

AUTHORIZER = ("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users=User:ANONYMOUS")


def ask(port, path, login="", tls=None):
    """Status and body; status 0 if nobody listens. `login`: "user:password"; `tls`: a context."""
    request = urllib.request.Request(f"https://localhost:{port}{path}" if tls else
                                     f"http://127.0.0.1:{port}{path}")
    if login:
        request.add_header("Authorization", "Basic " + base64.b64encode(login.encode()).decode())
    try:
        with urllib.request.urlopen(request, timeout=10, context=tls) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except urllib.error.URLError:
        return 0, ""


def console_page(port, path):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://127.0.0.1:{port}{path}", timeout=30) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def offset_commit_v2(group, topic, offset):
    def text(value):
        return struct.pack(">h", len(value)) + value.encode()

    body = (struct.pack(">hhi", 8, 2, 1) + text("test") + text(group) + struct.pack(">i", -1)
            + text("") + struct.pack(">qi", -1, 1) + text(topic)
            + struct.pack(">iiq", 1, 0, offset) + text(""))
    return struct.pack(">i", len(body)) + body
