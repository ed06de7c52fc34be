"""A PostgreSQL server for one test, from Debian's package."""
import contextlib
import glob
import os
import pathlib
import secrets
import shutil
import subprocess
import tempfile


@contextlib.contextmanager
def server(port=None):
    """Runs on a Unix socket, and on loopback if it has a port. Yields its clients' environment."""
    programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
    user = "postgres" if os.getuid() == 0 else None  # it refuses to run as root
    password = secrets.token_hex()
    with tempfile.TemporaryDirectory(prefix="quorate-postgres-") as directory:
        def run(program, *arguments):
            subprocess.run([f"{programs}/{program}", "-D", "data", *arguments], cwd=directory,
                           user=user, check=True, stdout=subprocess.DEVNULL)

        pathlib.Path(directory, "password").write_text(password)
        for path in (directory, f"{directory}/password") if user else ():
            shutil.chown(path, user)
        run("initdb", "--no-sync", "--no-locale", "-U", "test", "-A", "md5", "--pwfile=password")
        host, port = ("127.0.0.1", port) if port else ("", 5432)
        run("pg_ctl", "start", "-l", "log", "-o", f"-F -h '{host}' -p {port} -k {directory}")
        try:
            yield {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "PGHOST": directory,
                   "PGPORT": str(port), "PGUSER": "test", "PGPASSWORD": password,
                   "PGDATABASE": "postgres"}
        finally:
            run("pg_ctl", "stop", "-m", "immediate")
