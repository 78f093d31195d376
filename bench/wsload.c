/* wsload - fan-out load client for real-time servers: WebSocket, or plain TCP.
 *
 * One thread, one epoll. Opens --conns connections (spread over --src source
 * addresses and over the --url targets), runs a scripted hello on each (--step/--expect),
 * then lets the first --senders connections of each group publish messages that carry a
 * marker with a send time, and counts and times every delivery of them on every
 * connection. Prints one JSON line. It never sends to an address outside 127.0.0.0/8.
 *
 *   cc -O2 -Wall -o wsload wsload.c
 *
 *   wsload --url ws://127.0.0.1:9001/ws --conns 1000 --step '{"op":"join","user":"u%d"}' \
 *          --expect joined --publish '{"op":"send","text":"%m%p"}' --size 256 --window 8 \
 *          --duration 10 --pids 4242
 *
 * Templates (--step, --publish, --header, and the path of --url) know
 *   %d  connection number (%06d pads)   %g  group number (conn modulo --groups; %04g pads)
 *   %m  the marker (publish only)       %p  padding up to --size bytes (publish only)
 *   %t  a line of the file --tokens; connections take them in turn
 *   %%  a percent sign                  \r \n \t \\ \xHH  bytes
 *
 * Load: --window W keeps W messages outstanding per group, a message being finished when
 * every member has it (closed loop: finds the sustained rate); --rate R sends R messages
 * per second over all groups on a fixed schedule (open loop: latency counts from the
 * scheduled time). --idle only connects, settles, and reports memory. --ignore PREFIX skips
 * messages that begin so: an acknowledgement that repeats the marker is no delivery.
 *
 * Figures: deliveries/s, messages finished/s, latency of each delivery and of the last
 * delivery of each message, CPU of the --pids processes (from /proc) and of this client,
 * CPU of anything else on the machine, resident memory per connection.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

/* ---------------------------------------------------------------- small tools */

#define NS 1000000000ull
#define MAX_STEPS 16
#define MAX_HEADERS 16
#define MAX_TARGETS 16
#define MAX_PIDS 64
#define MARK_LEN 30                      /* =T + run 4 + seq 8 + time 16, hexadecimal */
#define RING (1u << 18)                  /* messages that may be unfinished at once */
#define RDBUF (256 * 1024)
#define MAX_STASH (8 * 1024 * 1024)

static void die(const char *what) { fprintf(stderr, "wsload: %s: %s\n", what, strerror(errno)); exit(1); }
static void usage(const char *what) { fprintf(stderr, "wsload: %s\n", what); exit(2); }
static void *need(void *p) { if (!p) die("memory"); return p; }

static uint64_t now_ns(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (uint64_t)t.tv_sec * NS + (uint64_t)t.tv_nsec;
}

/* Log-linear histogram of nanoseconds, 32 buckets for each power of two (3 % wide). */
#define HSUB 32
#define HBUCKETS (HSUB * 60)
typedef struct { uint64_t n, max, sum, b[HBUCKETS]; } hist;

static void hist_add(hist *h, uint64_t v) {
    int i = (int)v;
    if (v >= HSUB) {
        int e = 63 - __builtin_clzll(v);
        i = (e - 4) * HSUB + (int)((v >> (e - 5)) - HSUB);
    }
    h->b[i < HBUCKETS ? i : HBUCKETS - 1]++;
    h->n++;
    h->sum += v;
    if (v > h->max) h->max = v;
}

static double hist_us(const hist *h, double q) {
    uint64_t want = (uint64_t)(q * (double)h->n), seen = 0;
    for (int i = 0; i < HBUCKETS; i++) {
        if ((seen += h->b[i]) <= want) continue;
        if (i < HSUB) return i / 1e3;
        int e = i / HSUB + 4;
        double v = (double)((uint64_t)(i % HSUB + HSUB) << (e - 5)) + (double)(1ull << (e - 5)) / 2;
        return (v > (double)h->max ? (double)h->max : v) / 1e3;
    }
    return (double)h->max / 1e3;
}

static void hist_json(const char *name, const hist *h) {
    printf(",\"%s\":{\"n\":%llu,\"mean\":%.0f,\"p50\":%.0f,\"p90\":%.0f,\"p99\":%.0f,\"p999\":%.0f,\"max\":%.0f}", name,
           (unsigned long long)h->n, h->n ? (double)h->sum / 1e3 / (double)h->n : 0, hist_us(h, .5), hist_us(h, .9),
           hist_us(h, .99), hist_us(h, .999), (double)h->max / 1e3);
}

/* ---------------------------------------------------------------- processes */

static int pids[MAX_PIDS], npids;
typedef struct { double cpu, steal, busy, self; uint64_t rss_kb, hwm_kb; } usage_sample;

static usage_sample sample(void) {
    usage_sample r = {0};
    double hz = (double)sysconf(_SC_CLK_TCK);
    char path[64], buf[4096];
    FILE *f;
    for (int i = 0; i < npids; i++) {
        snprintf(path, sizeof path, "/proc/%d/stat", pids[i]);
        if ((f = fopen(path, "r"))) {
            size_t k = fread(buf, 1, sizeof buf - 1, f);
            buf[k] = 0;
            fclose(f);
            char *c = strrchr(buf, ')');
            unsigned long u, s;
            if (c && sscanf(c + 2, "%*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu", &u, &s) == 2)
                r.cpu += (double)(u + s) / hz;
        }
        snprintf(path, sizeof path, "/proc/%d/status", pids[i]);
        if ((f = fopen(path, "r"))) {
            unsigned long long v;
            while (fgets(buf, sizeof buf, f)) {
                if (sscanf(buf, "VmRSS: %llu", &v) == 1) r.rss_kb += v;
                else if (sscanf(buf, "VmHWM: %llu", &v) == 1) r.hwm_kb += v;
            }
            fclose(f);
        }
    }
    if ((f = fopen("/proc/stat", "r"))) {
        unsigned long long v[8];
        if (fscanf(f, "cpu %llu %llu %llu %llu %llu %llu %llu %llu", v, v + 1, v + 2, v + 3, v + 4, v + 5, v + 6, v + 7) == 8) {
            r.busy = (double)(v[0] + v[1] + v[2] + v[5] + v[6]) / hz;
            r.steal = (double)v[7] / hz;
        }
        fclose(f);
    }
    struct rusage u;
    getrusage(RUSAGE_SELF, &u);
    r.self = (double)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) + (double)(u.ru_utime.tv_usec + u.ru_stime.tv_usec) / 1e6;
    return r;
}

/* ---------------------------------------------------------------- options */

typedef struct { char *s; size_t n; } bytes;
typedef struct { bytes send, expect; } step;

static struct { struct sockaddr_in addr; char host[64]; } targets[MAX_TARGETS];
static int ntargets, websocket = 1, nconns = 1, first, inflight = 64, groups = 1, senders = 1, window, size, binary, echo = 1;
static bytes path_t, headers_t[MAX_HEADERS], publish_t, ignored;
static int nheaders, nsteps, idle_only, auto_pong, nodelay = 1;
static step steps[MAX_STEPS];
static double rate, duration = 10, warmup = 1, drain = 10, settle = 0.5, settle_max = 120, connect_max = 120, lost_after = 20;
static uint32_t src_lo, src_hi;
static unsigned run_id;
static char **tokens;
static int ntokens;

static void read_tokens(const char *path) {
    FILE *f = fopen(path, "r");
    if (!f) die(path);
    char line[2048];
    while (fscanf(f, "%2047s", line) == 1) {
        tokens = need(realloc(tokens, (size_t)(ntokens + 1) * sizeof *tokens));
        tokens[ntokens++] = need(strdup(line));
    }
    fclose(f);
}

static bytes unescape(const char *s) {
    bytes r = {need(malloc(strlen(s) + 1)), 0};
    while (*s) {
        if (*s != '\\' || !s[1]) { r.s[r.n++] = *s++; continue; }
        s++;
        if (*s == 'x' && s[1] && s[2]) {
            char h[3] = {s[1], s[2], 0};
            r.s[r.n++] = (char)strtol(h, NULL, 16);
            s += 3;
            continue;
        }
        r.s[r.n++] = *s == 'n' ? '\n' : *s == 'r' ? '\r' : *s == 't' ? '\t' : *s;
        s++;
    }
    r.s[r.n] = 0;
    return r;
}

static void parse_url(char *u) {          /* ws://host:port[,host:port...][/path] or tcp://... */
    if (!strncmp(u, "tcp://", 6)) { websocket = 0; u += 6; }
    else if (!strncmp(u, "ws://", 5)) u += 5;
    else usage("--url wants ws:// or tcp://");
    char *slash = strchr(u, '/');
    path_t = unescape(slash ? slash : "/");
    if (slash) *slash = 0;
    for (char *t = strtok(u, ","); t && ntargets < MAX_TARGETS; t = strtok(NULL, ","), ntargets++) {
        char *colon = strrchr(t, ':');
        snprintf(targets[ntargets].host, sizeof targets[0].host, "%s", t);
        if (colon) *colon = 0;
        struct sockaddr_in *a = &targets[ntargets].addr;
        a->sin_family = AF_INET;
        a->sin_port = htons((uint16_t)(colon ? atoi(colon + 1) : 80));
        if (inet_pton(AF_INET, t, &a->sin_addr) != 1 || ntohl(a->sin_addr.s_addr) >> 24 != 127)
            usage("a target must be an address in 127.0.0.0/8");
    }
    if (!ntargets) usage("--url names no target");
}

static void parse_src(char *s) {
    char *dash = strchr(s, '-');
    struct in_addr a, b;
    if (dash) *dash = 0;
    if (inet_pton(AF_INET, s, &a) != 1 || inet_pton(AF_INET, dash ? dash + 1 : s, &b) != 1) usage("--src wants A.B.C.D[-E.F.G.H]");
    src_lo = ntohl(a.s_addr);
    src_hi = ntohl(b.s_addr);
    if (src_lo >> 24 != 127 || src_hi >> 24 != 127 || src_hi < src_lo) usage("--src must lie in 127.0.0.0/8");
}

/* ---------------------------------------------------------------- connections */

enum { CLOSED, CONNECTING, UPGRADING, HELLO, READY };
typedef struct {
    int fd, num, group, state, step;
    char *stash;                          /* bytes read but not yet complete */
    size_t stash_len, stash_cap;
    char *out;                            /* bytes the socket did not take */
    size_t out_len, out_cap;
} conn;

static conn *conns;
static int ep, next_conn, pending, ready, failed, closed_later;
static int *members;                      /* ready connections of each group */

typedef struct { uint64_t t; uint32_t seq, remain; int group; } message;
static message *ring;
static uint32_t next_seq = 1, oldest = 1;
static int *outstanding;                  /* unfinished messages of each group */
static int unfinished;
static int sending, measuring;
static uint64_t deliveries, finished, sent, lost, frames, bytes_in, all_deliveries, all_finished, foreign_markers;
static uint64_t last_rx;
static hist each, last;
static char rdbuf[RDBUF];

static void set_events(conn *c, uint32_t ev, int op) {
    struct epoll_event e = {.events = ev, .data.ptr = c};
    if (epoll_ctl(ep, op, c->fd, &e)) die("epoll_ctl");
}

static void conn_close(conn *c, const char *why) {
    if (c->state == CLOSED) return;
    if (c->state == READY) { ready--; members[c->group]--; closed_later++; }
    else { pending--; failed++; }
    if (failed + closed_later <= 3) fprintf(stderr, "wsload: connection %d (state %d, step %d): %s\n", c->num, c->state, c->step, why);
    close(c->fd);
    c->fd = -1;
    c->state = CLOSED;
    free(c->stash);
    free(c->out);
    c->stash = c->out = NULL;
    c->stash_len = c->stash_cap = c->out_len = c->out_cap = 0;
}

static void raw_send(conn *c, const char *p, size_t n) {
    if (!c->out_len) {
        ssize_t k = send(c->fd, p, n, MSG_NOSIGNAL);
        if (k < 0 && errno != EAGAIN) { conn_close(c, strerror(errno)); return; }
        if (k > 0) { p += k; n -= (size_t)k; }
        if (!n) return;
        set_events(c, EPOLLIN | EPOLLOUT, EPOLL_CTL_MOD);
    }
    if (c->out_len + n > c->out_cap) c->out = need(realloc(c->out, c->out_cap = (c->out_len + n) * 2));
    memcpy(c->out + c->out_len, p, n);
    c->out_len += n;
}

static void send_frame(conn *c, int opcode, const char *p, size_t n) {
    if (!websocket) { raw_send(c, p, n); return; }
    static char buf[65536 + 16];
    static uint32_t x = 2463534242u;
    if (n > 65535) usage("a message is over 65,535 bytes");
    size_t h = 2;
    buf[0] = (char)(0x80 | opcode);
    if (n < 126) buf[1] = (char)(0x80 | n);
    else { buf[1] = (char)(0x80 | 126); buf[2] = (char)(n >> 8); buf[3] = (char)n; h = 4; }
    x ^= x << 13; x ^= x >> 17; x ^= x << 5;
    unsigned char key[4];
    memcpy(key, &x, 4);
    memcpy(buf + h, key, 4);
    h += 4;
    for (size_t i = 0; i < n; i++) buf[h + i] = (char)(p[i] ^ key[i & 3]);
    raw_send(c, buf, h + n);
}

/* Expands a template for a connection; returns the length. */
static size_t expand(const bytes *t, const conn *c, const char *mark, char *out, size_t cap) {
    static const char filler[] = "Lorem ipsum dolor sit amet consectetur adipiscing elit sed do eiusmod tempor ";
    size_t n = 0, pad_at = (size_t)-1;
    for (size_t i = 0; i < t->n; i++) {
        if (n + 64 > cap) usage("a message is too long");
        if (t->s[i] != '%' || i + 1 >= t->n) { out[n++] = t->s[i]; continue; }
        int width = 0;
        for (i++; i + 1 < t->n && t->s[i] >= '0' && t->s[i] <= '9'; i++) width = width * 10 + t->s[i] - '0';
        switch (t->s[i]) {
            case 'd': n += (size_t)sprintf(out + n, "%0*d", width, c->num); break;
            case 'g': n += (size_t)sprintf(out + n, "%0*d", width, c->group); break;
            case 'm': if (mark) { memcpy(out + n, mark, MARK_LEN); n += MARK_LEN; } break;
            case 'p': pad_at = n; break;
            case 't':
                if (!ntokens) usage("%t needs --tokens");
                if (n + strlen(tokens[c->num % ntokens]) + 64 > cap) usage("a message is too long");
                n += (size_t)sprintf(out + n, "%s", tokens[c->num % ntokens]);
                break;
            case '%': out[n++] = '%'; break;
            default: usage("a template has an unknown % letter");
        }
    }
    if (pad_at != (size_t)-1 && n < (size_t)size && (size_t)size <= cap) {
        size_t pad = (size_t)size - n;
        memmove(out + pad_at + pad, out + pad_at, n - pad_at);
        for (size_t i = 0; i < pad; i++) out[pad_at + i] = filler[i % (sizeof filler - 1)];
        n += pad;
    }
    return n;
}

static void run_steps(conn *c) {          /* sends the hello steps up to one that awaits an answer */
    static char buf[65536];
    while (c->state == HELLO && c->step < nsteps) {
        step *s = &steps[c->step];
        if (s->send.n) send_frame(c, binary ? 2 : 1, buf, expand(&s->send, c, NULL, buf, sizeof buf));
        if (c->state != HELLO || s->expect.n) return;
        c->step++;
    }
    if (c->state == HELLO) { c->state = READY; pending--; ready++; members[c->group]++; }
}

static void conn_start(conn *c, int num) {
    c->num = num;
    c->group = num % groups;
    c->step = 0;
    c->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (c->fd < 0) die("socket (raise the open-files limit?)");
    int one = 1;
    if (nodelay) setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    if (src_lo) {
        struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(src_lo + (uint32_t)num % (src_hi - src_lo + 1))};
        setsockopt(c->fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof one);
        if (bind(c->fd, (void *)&a, sizeof a)) die("bind");
    }
    c->state = CONNECTING;
    pending++;
    if (connect(c->fd, (void *)&targets[num % ntargets].addr, sizeof targets[0].addr) && errno != EINPROGRESS) {
        conn_close(c, strerror(errno));
        return;
    }
    set_events(c, EPOLLIN | EPOLLOUT, EPOLL_CTL_ADD);
}

static void conn_connected(conn *c) {
    int err = 0;
    socklen_t k = sizeof err;
    getsockopt(c->fd, SOL_SOCKET, SO_ERROR, &err, &k);
    if (err) { conn_close(c, strerror(err)); return; }
    set_events(c, EPOLLIN, EPOLL_CTL_MOD);
    if (!websocket) { c->state = HELLO; run_steps(c); return; }
    char buf[16384], line[2048];
    c->state = UPGRADING;
    size_t p = expand(&path_t, c, NULL, line, sizeof line);
    int n = snprintf(buf, sizeof buf, "GET %.*s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                     "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n",
                     (int)p, line, targets[c->num % ntargets].host);
    for (int i = 0; i < nheaders; i++) {
        p = expand(&headers_t[i], c, NULL, line, sizeof line);
        n += snprintf(buf + n, sizeof buf - (size_t)n, "%.*s\r\n", (int)p, line);
    }
    n += snprintf(buf + n, sizeof buf - (size_t)n, "\r\n");
    raw_send(c, buf, (size_t)n);
}

/* ---------------------------------------------------------------- messages */

static void hex_put(char *p, uint64_t v, int n) { while (n--) { p[n] = "0123456789abcdef"[v & 15]; v >>= 4; } }
static int hex_get(const char *p, int n, uint64_t *v) {
    *v = 0;
    for (int i = 0; i < n; i++) {
        int d = p[i] >= '0' && p[i] <= '9' ? p[i] - '0' : p[i] >= 'a' && p[i] <= 'f' ? p[i] - 'a' + 10 : -1;
        if (d < 0) return 0;
        *v = *v << 4 | (uint64_t)d;
    }
    return 1;
}

static void publish(int group, uint64_t t) {
    static char buf[65536];
    static int *turn;
    if (!turn) turn = need(calloc((size_t)groups, sizeof *turn));
    conn *c = NULL;
    for (int tries = 0; tries < senders; tries++) {   /* the senders of a group take turns */
        int i = group + groups * (turn[group]++ % senders);
        if (i < nconns && conns[i].state == READY) { c = &conns[i]; break; }
    }
    int expect = members[group] - (echo ? 0 : 1);
    if (!c || expect <= 0) return;
    message *m = &ring[next_seq % RING];
    if (m->remain) { lost += m->remain; unfinished--; outstanding[m->group]--; }
    *m = (message){t, next_seq, (uint32_t)expect, group};
    char mark[MARK_LEN];
    memcpy(mark, "=T", 2);
    hex_put(mark + 2, run_id, 4);
    hex_put(mark + 6, next_seq++, 8);
    hex_put(mark + 14, t, 16);
    outstanding[group]++;
    unfinished++;
    sent += (uint64_t)measuring;
    send_frame(c, binary ? 2 : 1, buf, expand(&publish_t, c, mark, buf, sizeof buf));
}

static void on_marker(const char *p) {
    uint64_t id, seq, t;
    if (!hex_get(p + 2, 4, &id) || !hex_get(p + 6, 8, &seq) || !hex_get(p + 14, 16, &t)) return;
    if (id != run_id) { foreign_markers++; return; }
    uint64_t now = now_ns(), d = now > t ? now - t : 0;
    all_deliveries++;
    if (measuring) { deliveries++; hist_add(&each, d); }
    message *m = &ring[seq % RING];
    if (m->seq != seq || !m->remain || --m->remain) return;
    unfinished--;
    outstanding[m->group]--;
    all_finished++;
    if (measuring) { finished++; hist_add(&last, d); }
    if (window && sending) publish(m->group, now_ns());
}

static void give_up_old(uint64_t now) {   /* a message not delivered everywhere in time is lost */
    for (; oldest < next_seq; oldest++) {
        message *m = &ring[oldest % RING];
        if (m->seq != oldest || !m->remain) continue;
        if (now - m->t < (uint64_t)(lost_after * 1e9)) return;
        lost += m->remain;
        m->remain = 0;
        unfinished--;
        outstanding[m->group]--;
        if (window && sending) publish(m->group, now_ns());
    }
}

/* ---------------------------------------------------------------- receiving */

static void scan_markers(const char *p, size_t n) {
    const char *e = p + n;
    while ((size_t)(e - p) >= MARK_LEN && (p = memmem(p, (size_t)(e - p), "=T", 2)) && (size_t)(e - p) >= MARK_LEN) {
        on_marker(p);
        p += 2;
    }
}

static void on_text(conn *c, const char *p, size_t n) {
    while (c->state == HELLO) {
        char *hit = memmem(p, n, steps[c->step].expect.s, steps[c->step].expect.n);
        if (!hit) return;
        n -= (size_t)(hit - p) + steps[c->step].expect.n;
        p = hit + steps[c->step].expect.n;
        c->step++;
        run_steps(c);
    }
    if (ignored.n && n >= ignored.n && !memcmp(p, ignored.s, ignored.n)) return;
    if (c->state == READY) scan_markers(p, n);
}

static size_t take_upgrade(conn *c, const char *p, size_t n) {
    char *end = memmem(p, n, "\r\n\r\n", 4);
    if (!end) return 0;
    if (n < 12 || memcmp(p + 8, " 101", 4) || !memmem(p, (size_t)(end - p), "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", 28)) {
        if (!failed) fprintf(stderr, "wsload: upgrade refused: %.*s\n", (int)(end - p), p);
        conn_close(c, "upgrade refused");
        return 0;
    }
    c->state = HELLO;
    run_steps(c);
    return (size_t)(end + 4 - p);
}

static size_t take_frame(conn *c, const char *p, size_t n) {
    const unsigned char *u = (const unsigned char *)p;
    if (n < 2) return 0;
    uint64_t len = u[1] & 127;
    size_t h = 2;
    if (len == 126) { if (n < 4) return 0; len = (uint64_t)u[2] << 8 | u[3]; h = 4; }
    else if (len == 127) {
        if (n < 10) return 0;
        len = 0;
        for (int i = 2; i < 10; i++) len = len << 8 | u[i];
        h = 10;
    }
    if (u[1] & 128) { conn_close(c, "masked frame from the server"); return 0; }
    if (n - h < len) return 0;
    int op = u[0] & 15;
    if (op <= 2) { frames += (uint64_t)measuring; on_text(c, p + h, len); }
    else if (op == 9) send_frame(c, 10, p + h, len);
    else if (op == 8) { conn_close(c, "server closed"); return 0; }
    return h + len;
}

/* Plain TCP: the hello reads from a growing buffer, afterwards markers may straddle reads. */
static size_t take_raw(conn *c, const char *p, size_t n) {
    if (auto_pong) {
        const char *q = n >= 4 && !memcmp(p, "PING", 4) ? p : memmem(p, n, "\nPING", 5);
        const char *e = q ? memchr(q + 1, '\n', (size_t)(p + n - q - 1)) : NULL;
        if (q && e) {
            char b[600];
            if (*q == '\n') q++;
            int k = snprintf(b, sizeof b, "PONG%.*s", (int)(e + 1 - q - 4 < 500 ? e + 1 - q - 4 : 500), q + 4);
            raw_send(c, b, (size_t)k);
        }
    }
    if (c->state == HELLO) {
        char *hit = memmem(p, n, steps[c->step].expect.s, steps[c->step].expect.n);
        if (!hit) return n > 65536 ? n - 4096 : 0;
        size_t k = (size_t)(hit - p) + steps[c->step].expect.n;
        c->step++;
        run_steps(c);
        return k;
    }
    if (c->state != READY) return 0;
    scan_markers(p, n);
    size_t from = n > MARK_LEN - 1 ? n - (MARK_LEN - 1) : 0;
    const char *at = memchr(p + from, '@', n - from);
    return at ? (size_t)(at - p) : n;
}

static void on_readable(conn *c) {
    for (int round = 0; round < 4; round++) {
        size_t had = c->stash_len, cap = sizeof rdbuf;
        char *buf = rdbuf;
        if (had > sizeof rdbuf / 2) {     /* a very large frame: read on in the stash itself */
            if (had > MAX_STASH) { conn_close(c, "frame too large"); return; }
            if (c->stash_cap - had < 65536) c->stash = need(realloc(c->stash, c->stash_cap = had * 2));
            buf = c->stash;
            cap = c->stash_cap;
        } else if (had) memcpy(buf, c->stash, had);
        ssize_t k = recv(c->fd, buf + had, cap - had, 0);
        if (k == 0) { conn_close(c, "end of stream"); return; }
        if (k < 0) { if (errno != EAGAIN) conn_close(c, strerror(errno)); return; }
        bytes_in += (uint64_t)k * (uint64_t)measuring;
        size_t n = had + (size_t)k, off = 0;
        while (off < n && c->state != CLOSED) {
            size_t used = c->state == UPGRADING ? take_upgrade(c, buf + off, n - off)
                          : !websocket ? take_raw(c, buf + off, n - off) : take_frame(c, buf + off, n - off);
            if (!used) break;
            off += used;
        }
        if (c->state == CLOSED) return;
        size_t left = n - off;
        if (left) {
            if (left > c->stash_cap) {
                char *s = need(malloc(c->stash_cap = left * 2));
                memcpy(s, buf + off, left);
                free(c->stash);
                c->stash = s;
            } else memmove(c->stash, buf + off, left);
        } else if (c->stash) { free(c->stash); c->stash = NULL; c->stash_cap = 0; }
        c->stash_len = left;
        if (n < cap) return;              /* the socket is most likely empty */
    }
}

static void on_writable(conn *c) {
    if (c->state == CONNECTING) { conn_connected(c); return; }
    if (!c->out_len) return;
    ssize_t k = send(c->fd, c->out, c->out_len, MSG_NOSIGNAL);
    if (k < 0) { if (errno != EAGAIN) conn_close(c, strerror(errno)); return; }
    memmove(c->out, c->out + k, c->out_len - (size_t)k);
    c->out_len -= (size_t)k;
    if (!c->out_len) { free(c->out); c->out = NULL; c->out_cap = 0; set_events(c, EPOLLIN, EPOLL_CTL_MOD); }
}

static void turn(uint64_t until) {        /* one wait for events, at most up to a time */
    struct epoll_event ev[512];
    uint64_t now = now_ns();
    uint64_t ns = until > now ? until - now : 0;
    struct timespec ts = {(time_t)(ns / NS), (long)(ns % NS)};
    int n = epoll_pwait2(ep, ev, 512, &ts, NULL);
    if (n > 0) last_rx = now_ns();
    for (int i = 0; i < n; i++) {
        conn *c = ev[i].data.ptr;
        if (c->state != CLOSED && (ev[i].events & EPOLLOUT)) on_writable(c);
        if (c->state != CLOSED && (ev[i].events & (EPOLLIN | EPOLLERR | EPOLLHUP))) on_readable(c);
    }
}

/* ---------------------------------------------------------------- main */

static void options(int argc, char **argv) {
    static const struct option lo[] = {
        {"url", 1, 0, 'u'}, {"conns", 1, 0, 'c'}, {"first", 1, 0, 'f'}, {"src", 1, 0, 's'}, {"header", 1, 0, 'h'},
        {"step", 1, 0, 't'}, {"expect", 1, 0, 'e'}, {"inflight", 1, 0, 'i'}, {"groups", 1, 0, 'g'}, {"senders", 1, 0, 'S'},
        {"publish", 1, 0, 'p'}, {"size", 1, 0, 'z'}, {"window", 1, 0, 'w'}, {"rate", 1, 0, 'r'}, {"duration", 1, 0, 'd'},
        {"warmup", 1, 0, 'W'}, {"drain", 1, 0, 'D'}, {"settle", 1, 0, 'l'}, {"settle-max", 1, 0, 'L'}, {"connect-max", 1, 0, 'C'},
        {"pids", 1, 0, 'P'}, {"no-echo", 0, 0, 'n'}, {"binary", 0, 0, 'b'}, {"idle", 0, 0, 'I'}, {"auto-pong", 0, 0, 'o'},
        {"run-id", 1, 0, 'R'}, {"lost-after", 1, 0, 'A'}, {"tokens", 1, 0, 'T'}, {"ignore", 1, 0, 'G'}, {0}};
    int o;
    while ((o = getopt_long(argc, argv, "", lo, 0)) != -1) switch (o) {
        case 'u': parse_url(optarg); break;
        case 'c': nconns = atoi(optarg); break;
        case 'f': first = atoi(optarg); break;
        case 's': parse_src(optarg); break;
        case 'h': if (nheaders == MAX_HEADERS) usage("too many headers"); headers_t[nheaders++] = unescape(optarg); break;
        case 't': if (nsteps == MAX_STEPS) usage("too many steps"); steps[nsteps++].send = unescape(optarg); break;
        case 'e':                         /* belongs to the step before it; alone it only waits */
            if (!nsteps || steps[nsteps - 1].expect.n) nsteps++;
            if (nsteps > MAX_STEPS) usage("too many steps");
            steps[nsteps - 1].expect = unescape(optarg);
            break;
        case 'i': inflight = atoi(optarg); break;
        case 'g': groups = atoi(optarg); break;
        case 'S': senders = atoi(optarg); break;
        case 'p': publish_t = unescape(optarg); break;
        case 'z': size = atoi(optarg); break;
        case 'w': window = atoi(optarg); break;
        case 'r': rate = atof(optarg); break;
        case 'd': duration = atof(optarg); break;
        case 'W': warmup = atof(optarg); break;
        case 'D': drain = atof(optarg); break;
        case 'l': settle = atof(optarg); break;
        case 'L': settle_max = atof(optarg); break;
        case 'C': connect_max = atof(optarg); break;
        case 'P': for (char *t = strtok(optarg, ", "); t && npids < MAX_PIDS; t = strtok(NULL, ", ")) pids[npids++] = atoi(t); break;
        case 'n': echo = 0; break;
        case 'b': binary = 1; break;
        case 'I': idle_only = 1; break;
        case 'o': auto_pong = 1; break;
        case 'R': run_id = (unsigned)strtoul(optarg, NULL, 16) & 0xffff; break;
        case 'G': ignored = unescape(optarg); break;
        case 'T': read_tokens(optarg); break;
        case 'A': lost_after = atof(optarg); break;
        default: exit(2);
    }
    if (!ntargets) usage("--url is needed");
    if (groups < 1 || nconns < 1 || size > 60000) usage("--groups and --conns must be positive, --size at most 60000");
    if (!idle_only && senders && (!publish_t.n || (window <= 0) == (rate <= 0))) usage("--publish and one of --window and --rate are needed");
    if (!run_id) run_id = (unsigned)(now_ns() >> 12 ^ (unsigned)getpid()) & 0xffff;
}

int main(int argc, char **argv) {
    options(argc, argv);
    signal(SIGPIPE, SIG_IGN);
    struct rlimit rl;
    getrlimit(RLIMIT_NOFILE, &rl);
    rl.rlim_cur = rl.rlim_max;
    setrlimit(RLIMIT_NOFILE, &rl);
    if ((rlim_t)nconns + 16 > rl.rlim_cur) usage("--conns is over the open-files limit");
    if ((ep = epoll_create1(EPOLL_CLOEXEC)) < 0) die("epoll_create1");
    conns = need(calloc((size_t)nconns, sizeof *conns));
    ring = need(calloc(RING, sizeof *ring));
    members = need(calloc((size_t)groups, sizeof *members));
    outstanding = need(calloc((size_t)groups, sizeof *outstanding));

    usage_sample s0 = sample();
    uint64_t t0 = now_ns();
    while (ready + failed + closed_later < nconns && now_ns() - t0 < (uint64_t)(connect_max * 1e9)) {
        while (pending < inflight && next_conn < nconns) { conn_start(&conns[next_conn], first + next_conn); next_conn++; }
        turn(now_ns() + NS / 50);
    }
    double connect_s = (double)(now_ns() - t0) / 1e9;
    uint64_t ts = now_ns();
    last_rx = ts;
    while (now_ns() - last_rx < (uint64_t)(settle * 1e9) && now_ns() - ts < (uint64_t)(settle_max * 1e9)) turn(last_rx + (uint64_t)(settle * 1e9));
    usage_sample s1 = sample();
    int ready_at_start = ready;
    printf("{\"conns\":%d,\"ready\":%d,\"failed\":%d,\"connect_s\":%.2f,\"settle_s\":%.2f,\"connect_srv_cpu_s\":%.2f,"
           "\"rss_start_mb\":%.1f,\"rss_idle_mb\":%.1f,\"rss_per_conn_kb\":%.2f",
           nconns, ready, failed, connect_s, (double)(now_ns() - ts) / 1e9, s1.cpu - s0.cpu, (double)s0.rss_kb / 1024,
           (double)s1.rss_kb / 1024, ready ? (double)((int64_t)s1.rss_kb - (int64_t)s0.rss_kb) / ready : 0);
    if (!ready) { printf("}\n"); return 1; }
    if (idle_only) {
        uint64_t a = now_ns(), e = a + (uint64_t)(duration * 1e9);
        while (now_ns() < e) turn(e);
        usage_sample s2 = sample();
        double w = (double)(now_ns() - a) / 1e9;
        printf(",\"idle_s\":%.1f,\"rss_end_mb\":%.1f,\"idle_srv_cores\":%.4f,\"closed\":%d}\n", w, (double)s2.rss_kb / 1024,
               (s2.cpu - s1.cpu) / w, closed_later);
        return ready == nconns ? 0 : 1;
    }

    uint64_t begin = now_ns(), meas = begin + (uint64_t)(warmup * 1e9), end = meas + (uint64_t)(duration * 1e9);
    uint64_t step_ns = rate > 0 ? (uint64_t)(1e9 / rate) : 0, due = begin;
    uint64_t meas_at = 0, stop_at = 0;
    usage_sample a = {0}, b = {0};
    sending = senders > 0;
    for (int w = 0; w < window && sending; w++) for (int g = 0; g < groups; g++) publish(g, now_ns());
    for (int g = 0;;) {
        uint64_t now = now_ns();
        if (!measuring && !meas_at && now >= meas) { a = sample(); measuring = 1; meas_at = now_ns(); }
        if (now >= end) break;
        if (sending && step_ns)
            for (int burst = 0; due <= now && burst < 256; burst++, due += step_ns) { publish(g, due); g = (g + 1) % groups; }
        give_up_old(now);
        uint64_t wake = !meas_at ? meas : end;
        if (sending && step_ns && due < wake) wake = due;
        if (now + NS / 10 < wake) wake = now + NS / 10;
        turn(wake);
    }
    b = sample();
    measuring = 0;
    stop_at = now_ns();
    sending = 0;
    uint64_t d_end = stop_at + (uint64_t)(drain * 1e9);
    while (unfinished && now_ns() < d_end) turn(now_ns() + NS / 50);
    for (uint32_t q = oldest; q < next_seq; q++) if (ring[q % RING].seq == q) lost += ring[q % RING].remain;

    double wall = (double)(stop_at - meas_at) / 1e9, srv = b.cpu - a.cpu, cli = b.self - a.self;
    printf(",\"groups\":%d,\"window\":%d,\"rate\":%.1f,\"size\":%d,\"wall_s\":%.2f,\"sent\":%llu,\"msgs_finished\":%llu,"
           "\"msgs_per_s\":%.2f,\"deliveries\":%llu,\"deliveries_per_s\":%.0f,\"frames\":%llu,\"bytes_in\":%llu,\"lost\":%llu,"
           "\"closed\":%d,\"foreign_markers\":%llu",
           groups, window, rate, size, wall, (unsigned long long)sent, (unsigned long long)finished, (double)finished / wall,
           (unsigned long long)deliveries, (double)deliveries / wall, (unsigned long long)frames, (unsigned long long)bytes_in,
           (unsigned long long)lost, ready_at_start - ready, (unsigned long long)foreign_markers);
    hist_json("lat_us", &each);
    hist_json("last_us", &last);
    printf(",\"srv_cpu_s\":%.2f,\"srv_cores\":%.3f,\"srv_cpu_s_per_1m\":%.2f,\"deliveries_per_srv_cpu_s\":%.0f,"
           "\"srv_rss_mb\":%.1f,\"srv_peak_rss_mb\":%.1f,\"cli_cores\":%.3f,\"foreign_cores\":%.3f,\"steal_cores\":%.3f}\n",
           srv, srv / wall, deliveries ? srv * 1e6 / (double)deliveries : 0, srv > 0 ? (double)deliveries / srv : 0,
           (double)b.rss_kb / 1024, (double)b.hwm_kb / 1024, cli / wall, (b.busy - a.busy - srv - cli) / wall,
           (b.steal - a.steal) / wall);
    return ready == nconns && !lost ? 0 : 3;
}
