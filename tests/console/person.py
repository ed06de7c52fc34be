"""A console user in Chromium, and the checks that every page must pass."""
import base64
import importlib.resources
import secrets
from pathlib import Path

from playwright.sync_api import Browser, Page

LONGEST_PAGE = 50_000  # bytes
EVIL = "<script>document.title='taken'</script>"
PASSWORD = secrets.token_hex(12)  # of all users
AXE = (importlib.resources.files("axe_playwright_python") / "axe.min.js").read_text()


def violations(page: Page) -> list[str]:
    """What axe-core finds inaccessible."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(AXE)
    found = page.evaluate("axe.run({preload: false, resultTypes: ['violations']})"
                          ".then(all => all.violations)")
    return [f"{one['id']}: {one['nodes'][0]['html'][:200]}" for one in found]


def log_in(page: Page, user: str) -> None:
    token = base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()
    page.set_extra_http_headers({"Authorization": "Basic " + token} if user else {})


class Person:
    """Somebody with a browser that notes what goes wrong in it."""

    def __init__(self, browser: Browser, url: str, user: str = "",
                 pictures: Path | None = None) -> None:
        self.browser, self.url, self.pictures = browser, url, pictures
        self.page: Page = browser.new_page(viewport={"width": 1280, "height": 900})
        self.page.set_default_timeout(20_000)
        log_in(self.page, user)
        self.problems: list[str] = []
        self.page.on("pageerror", lambda error: self.problems.append(str(error)))
        self.page.on("console", lambda line: self.problems.append(line.text)
                     if line.type == "error" and "status of 4" not in line.text else None)

    def open(self, path: str) -> Page:
        self.page.goto(self.url + path)
        return self.page

    def open_without_script(self, path: str, user: str) -> Page:
        self.page.close()
        self.page = self.browser.new_page(java_script_enabled=False)
        log_in(self.page, user)
        return self.open(path)

    def inspect(self, name: str) -> None:
        """The open page fits and is accessible, on a dark phone and on a light desktop."""
        self.page.wait_for_load_state()
        assert self.page.locator("main script, main img").count() == 0, f"{name} has user markup"
        assert len(self.page.content().encode()) < LONGEST_PAGE, name
        for width, scheme in ((400, "dark"), (1280, "light")):
            self.page.set_viewport_size({"width": width, "height": 900})
            self.page.emulate_media(color_scheme="dark" if scheme == "dark" else "light")
            if self.pictures:
                self.page.screenshot(full_page=True,
                                     path=self.pictures / f"{name}-{width}-{scheme}.png")
            wide = self.page.evaluate("document.documentElement.scrollWidth")
            assert wide <= width, f"{name}: {wide} px at {width}"
            assert not (found := violations(self.page)), f"{name} at {width}: {found}"
