/* Linked into the i18n-embed-fl procedural macro only, never into Holdfast. Rust's HashMap takes its seed from getrandom, which
 * the standard library references weakly so that it can be replaced. Hidden, so that the compiler keeps the real one. */
#include <string.h>
#include <sys/types.h>

__attribute__((visibility("hidden"))) ssize_t getrandom(void *buffer, size_t length, unsigned int flags) {
  (void)flags;
  memset(buffer, 0, length);
  return (ssize_t)length;
}
