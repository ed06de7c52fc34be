// Ctrl-C and SIGTERM for commands that run until they are told to end.
#pragma once

namespace quorate {

// From now on the first SIGINT or SIGTERM makes Interrupted() true and does nothing else. The same
// signal again ends the process at once, whatever it waits for.
void CatchStopSignals();
// The same for SIGHUP, unless that is ignored, as under nohup.
void CatchHangup();

bool Interrupted();

}  // namespace quorate
