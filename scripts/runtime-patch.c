// Corrects a race in the runtime of Swift 6.3. scripts/build links it into release builds with --wrap.
//
// While one thread completes the metadata of a generic class, a conformance check on another thread asks for the state
// of its superclass. For a class without one it passes null, and crashes.
#include <stddef.h>

struct response {
    const void *type;
    size_t state;
};

enum { complete = 0 };

__attribute__((swiftcall)) struct response __real_swift_checkMetadataState(size_t request, const void *type);

__attribute__((swiftcall)) struct response __wrap_swift_checkMetadataState(size_t request, const void *type) {
    if (type == NULL) return (struct response){NULL, complete};
    return __real_swift_checkMetadataState(request, type);
}
