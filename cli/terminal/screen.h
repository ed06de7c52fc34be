// cli/terminal/screen.h
//
// What only a terminal has: colours, a height, and keys that count as they are pressed.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

struct termios;

namespace quorate {

enum class Colour { kRed, kYellow, kInverse };

// `text` in that colour; as it is in a pipe, at a dumb terminal, or with NO_COLOR.
std::string Coloured(Colour colour, const std::string& text);

// Lines of the terminal that standard output is; 0 if it is none.
size_t TerminalHeight();

class Keyboard {
 public:
  // What Next gives beside bytes.
  enum Key : int { kNone = -1, kEscape = 27, kUp = 1000, kDown };

  // Takes the terminal, if input and output are one and this process is in its foreground; gives
  // it back as it was.
  Keyboard();
  ~Keyboard();
  Keyboard(const Keyboard&) = delete;
  Keyboard& operator=(const Keyboard&) = delete;

  bool is_there() const { return before_ != nullptr; }
  // Waits for so long at most, also without a terminal.
  int Next(int timeout_ms);

 private:
  int ReadByte(int timeout_ms);

  std::unique_ptr<termios> before_;
};

}  // namespace quorate
