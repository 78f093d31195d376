// Answers webhooks with 200 at the least cost: it shares its cores with the nodes.
//
// Listens on a free port of loopback and prints it. When standard input ends, it prints a line for each post: the time of
// its arrival in seconds since 1970, and the timestamp of its event.
#define _GNU_SOURCE
#include <err.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { DESCRIPTORS_MAX = 256, POSTS_MAX = 1 << 21 };

static struct input { char bytes[8192]; size_t count; } inputs[DESCRIPTORS_MAX];
static struct post { struct timespec arrival; char timestamp[32]; } posts[POSTS_MAX];
static size_t post_count;

static void watch(int poll, int descriptor) {
    struct epoll_event event = {.events = EPOLLIN, .data.fd = descriptor};
    if (descriptor >= DESCRIPTORS_MAX) errx(1, "too many connections");
    if (epoll_ctl(poll, EPOLL_CTL_ADD, descriptor, &event) != 0) err(1, "epoll_ctl");
}

static const char *after(const char *text, const char *mark) {
    const char *found = strstr(text, mark);
    if (!found) errx(1, "a post lacks %s", mark);
    return found + strlen(mark);
}

// A node sends one post at a time on a connection.
static void receive(int connection) {
    static const char answer[] = "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n";
    struct input *input = &inputs[connection];
    size_t room = sizeof input->bytes - 1 - input->count;
    if (room == 0) errx(1, "a post is too long");
    ssize_t count = read(connection, input->bytes + input->count, room);
    if (count <= 0) {
        input->count = 0;
        close(connection);
        return;
    }
    input->bytes[input->count += count] = 0;
    const char *gap = strstr(input->bytes, "\r\n\r\n");
    if (!gap || strlen(gap + 4) < strtoul(after(input->bytes, "Content-Length:"), NULL, 10)) return;
    if (post_count == POSTS_MAX) errx(1, "too many posts");
    struct post *post = &posts[post_count++];
    clock_gettime(CLOCK_REALTIME, &post->arrival);
    strncpy(post->timestamp, after(gap, "\"timestamp\":\""), sizeof post->timestamp - 1);
    input->count = 0;
    if (send(connection, answer, sizeof answer - 1, MSG_NOSIGNAL) < 0) warn("send");
}

static void report(void) {
    for (struct post *post = posts; post < posts + post_count; post++)
        printf("%ld.%09ld %s\n", post->arrival.tv_sec, post->arrival.tv_nsec, strtok(post->timestamp, "\""));
}

int main(void) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0), poll = epoll_create1(0);
    if (bind(listener, (void *)&address, length) || listen(listener, 128) || getsockname(listener, (void *)&address, &length))
        err(1, "listen");
    printf("%d\n", ntohs(address.sin_port));
    fflush(stdout);
    watch(poll, STDIN_FILENO);
    watch(poll, listener);
    for (;;) {
        struct epoll_event events[64];
        int count = epoll_wait(poll, events, 64, -1);
        for (int i = 0; i < count; i++) {
            int descriptor = events[i].data.fd;
            if (descriptor == STDIN_FILENO) {
                report();
                return 0;
            }
            if (descriptor == listener) watch(poll, accept(listener, NULL, NULL));
            else receive(descriptor);
        }
    }
}
