// backup/store/directory_store.h
//
// An ObjectStore in a directory. An object is written under another name, synced and renamed.
//
// Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "backup/store/object_store.h"
#include "base/file_system.h"

namespace quorate {

// Creates the directory with its first object. `files` outlives the store.
// Put calls `after_piece`, which must be thread-safe, whenever it has written a piece.
std::unique_ptr<ObjectStore> NewDirectoryStore(FileSystem* files, std::string path,
                                               std::function<void()> after_piece = nullptr);

}  // namespace quorate
