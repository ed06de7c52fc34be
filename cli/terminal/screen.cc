#include "cli/terminal/screen.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

namespace quorate {
namespace {

constexpr int kSequenceMs = 20;  // between the bytes of one key

std::string_view ScreenVariable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace

std::string Coloured(Colour colour, const std::string& text) {
  if (isatty(STDOUT_FILENO) != 1 || !ScreenVariable("NO_COLOR").empty() ||
      ScreenVariable("TERM") == "dumb") {
    return text;
  }
  const char* const code = colour == Colour::kRed      ? "1;31"
                           : colour == Colour::kYellow ? "1;33"
                                                       : "7";
  return std::string("\x1b[") + code + "m" + text + "\x1b[0m";
}

size_t TerminalHeight() {
  winsize size{};
  return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

Keyboard::Keyboard() {
  termios modes{};
  if (isatty(STDOUT_FILENO) != 1 || tcgetpgrp(STDIN_FILENO) != getpgrp() ||
      tcgetattr(STDIN_FILENO, &modes) != 0) {
    return;
  }
  before_ = std::make_unique<termios>(modes);
  modes.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
  modes.c_cc[VMIN] = 1;
  modes.c_cc[VSUSP] = _POSIX_VDISABLE;  // the shell would get a terminal without echo
  tcsetattr(STDIN_FILENO, TCSANOW, &modes);
}

Keyboard::~Keyboard() {
  if (is_there()) tcsetattr(STDIN_FILENO, TCSANOW, before_.get());
}

int Keyboard::ReadByte(int timeout_ms) {
  pollfd input = {STDIN_FILENO, POLLIN, 0};
  if (poll(&input, is_there() ? 1 : 0, timeout_ms) <= 0) return kNone;
  unsigned char byte = 0;
  if (read(STDIN_FILENO, &byte, 1) == 1) return byte;
  before_.reset();  // the terminal is gone
  return kNone;
}

int Keyboard::Next(int timeout_ms) {
  const int byte = ReadByte(timeout_ms);
  if (byte != kEscape) return byte;
  if (ReadByte(kSequenceMs) == kNone) return kEscape;
  int last = ReadByte(kSequenceMs);
  while (last != kNone && last < '@') last = ReadByte(kSequenceMs);
  return last == 'A' ? kUp : last == 'B' ? kDown : kNone;
}

}  // namespace quorate
