#include "picture.h"

#include <dlfcn.h>
#include <stdint.h>

/* As libwebp's decode.h declares them, which has not changed since its first version. */
static int (*get_info)(const uint8_t *, size_t, int *, int *);
static uint8_t *(*decode)(const uint8_t *, size_t, int *, int *);
static void (*release)(void *);

void roost_find_decoders(void) {
    void *library = dlopen("libwebp.so.7", RTLD_NOW | RTLD_LOCAL);
    if (library == NULL) return;
    get_info = (int (*)(const uint8_t *, size_t, int *, int *))dlsym(library, "WebPGetInfo");
    decode = (uint8_t * (*)(const uint8_t *, size_t, int *, int *)) dlsym(library, "WebPDecodeRGBA");
    release = (void (*)(void *))dlsym(library, "WebPFree");
}

enum roost_preview_outcome roost_decode_webp(const unsigned char *bytes, size_t count, struct picture *picture) {
    if (get_info == NULL || decode == NULL || release == NULL) return ROOST_PREVIEW_UNREADABLE;
    if (!get_info(bytes, count, &picture->width, &picture->height)) return ROOST_PREVIEW_UNREADABLE;
    if (is_too_large(picture)) return ROOST_PREVIEW_TOO_LARGE;
    picture->channels = 4;
    picture->pixels = decode(bytes, count, &picture->width, &picture->height);
    picture->release = release;
    return picture->pixels == NULL ? ROOST_PREVIEW_UNREADABLE : ROOST_PREVIEW_MADE;
}
