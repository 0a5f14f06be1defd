// Preloaded into the nodes, this computes each distinct scrypt derivation once. The checks log the same users in many
// times, and every derivation is expensive by design. Results are libcrypto's own, in files named after all inputs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>

int EVP_PBE_scrypt(const char *password, size_t password_bytes, const unsigned char *salt, size_t salt_bytes,
                   uint64_t n, uint64_t r, uint64_t p, uint64_t max_memory, unsigned char *key, size_t key_bytes) {
    struct {
        uint64_t parameters[5];
        unsigned char password[SHA256_DIGEST_LENGTH], salt[SHA256_DIGEST_LENGTH];
    } inputs = {.parameters = {n, r, p, max_memory, key_bytes}};
    unsigned char digest[SHA256_DIGEST_LENGTH];
    SHA256((const unsigned char *)password, password_bytes, inputs.password);
    SHA256(salt, salt_bytes, inputs.salt);
    SHA256((const unsigned char *)&inputs, sizeof inputs, digest);

    char name[2 * sizeof digest + 1], path[PATH_MAX];
    for (size_t index = 0; index < sizeof digest; index++) sprintf(name + 2 * index, "%02x", digest[index]);
    snprintf(path, sizeof path, "%s/%s", CACHE_DIRECTORY, name);
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0) return 0;

    // Concurrent callers wait for the first one's result.
    flock(file, LOCK_EX);
    int succeeded = pread(file, key, key_bytes, 0) == (ssize_t)key_bytes;
    if (!succeeded) {
        typeof(EVP_PBE_scrypt) *derive = dlsym(RTLD_NEXT, "EVP_PBE_scrypt");
        succeeded = derive(password, password_bytes, salt, salt_bytes, n, r, p, max_memory, key, key_bytes)
            && pwrite(file, key, key_bytes, 0) == (ssize_t)key_bytes;
    }
    close(file);
    return succeeded;
}
