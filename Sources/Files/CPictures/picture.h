#ifndef ROOST_PICTURE_H
#define ROOST_PICTURE_H

#include "CPictures.h"

/* Rows from top to bottom, without gaps. */
struct picture {
    unsigned char *pixels;
    void (*release)(void *);
    int width, height;
    /* Grey, grey and alpha, colours, colours and alpha. */
    int channels;
};

static inline int is_too_large(const struct picture *picture) {
    return (long long)picture->width * picture->height > 100000000;
}

enum roost_preview_outcome roost_decode_webp(const unsigned char *bytes, size_t count, struct picture *picture);

#endif
