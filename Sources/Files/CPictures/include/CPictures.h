#ifndef ROOST_PICTURES_H
#define ROOST_PICTURES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/// Why there is no preview; also the exit status of the process that was to make it.
enum roost_preview_outcome {
    ROOST_PREVIEW_MADE = 0,
    /// No format that can be decoded here, or damaged.
    ROOST_PREVIEW_UNREADABLE = 3,
    /// More pixels than anybody should decode.
    ROOST_PREVIEW_TOO_LARGE = 4,
    ROOST_PREVIEW_NO_MEMORY = 5,
    /// Whoever was to read it is gone.
    ROOST_PREVIEW_UNHEARD = 6,
};

/// Finds decoders that are used where they are installed: libwebp. Before `roost_forbid_calls`, which allows for no files.
void roost_find_decoders(void);

/// Decodes a picture, turns it as EXIF's `orientation` (1 to 8) says, scales it down to at most `side` pixels each way and
/// writes it to `descriptor`: JPEG, or PNG where something shines through. Nothing but pixels comes from the original.
enum roost_preview_outcome roost_write_preview(
    const unsigned char *bytes, size_t count, int orientation, int side, int descriptor);

/// The checksum of PNG and zlib.
uint32_t roost_crc32(const unsigned char *bytes, size_t count);

/// Starts a program that has `descriptor` as its standard input and output, and nothing else of this process: no other
/// descriptor, no blocked or ignored signal. The lists end in NULL. Returns 0 or an errno.
int roost_spawn_apart(
    const char *path, char *const arguments[], char *const environment[], int descriptor, pid_t *process);

/// Takes from this process what a decoder does not need: memory, time, files, processes, root's rights, and all
/// descriptors but the first three. It can not get them back.
void roost_limit_process(size_t memory_max, unsigned seconds_max, unsigned files_max);

/// From now on this process may compute, get memory, read and write what is open, and end; anything else ends it. Does
/// nothing where the system has no such filter.
void roost_forbid_calls(void);

/// For a program that must open files: it can read them, but cannot change them, use the network or reach other processes.
void roost_allow_only_reading(void);

/// From now on only the system's programs, libraries and fonts can be read, and nothing can be written. Does nothing where
/// the system has no Landlock. After `roost_limit_process`.
void roost_forbid_folders(void);

/// Whether the kernel can enforce `roost_forbid_calls` and `roost_allow_only_reading`.
bool roost_has_seccomp(void);

/// Whether the kernel can enforce `roost_forbid_folders`.
bool roost_has_landlock(void);

#endif
