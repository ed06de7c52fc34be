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
def server():
    """Runs on a Unix socket in a temporary directory. Yields the environment of its clients."""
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
        run("pg_ctl", "start", "-l", "log", "-o", f"-F -h '' -p 5432 -k {directory}")
        try:
            yield {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "PGHOST": directory,
                   "PGPORT": "5432", "PGUSER": "test", "PGPASSWORD": password,
                   "PGDATABASE": "postgres"}
        finally:
            run("pg_ctl", "stop", "-m", "immediate")
