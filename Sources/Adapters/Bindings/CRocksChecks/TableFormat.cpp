// The parts of RocksDB's block-based table format (table/format.cc) that the checks read:
//
//     block:   contents │ compression type: 1 byte │ checksum of both: 4 bytes
//     footer:  checksum type: 1 byte │ two block handles, padded to 40 bytes │ version: 4 bytes │ magic: 8 bytes
//     handle:  offset: varint │ size: varint

#include "TableFormat.h"

#include <endian.h>

#include <cstring>
#include <optional>

#include "CRocksChecks.h"

namespace rocksdb {
// The library exports this function, but does not install its header, table/format.h.
uint32_t ComputeBuiltinChecksum(ChecksumType type, const char *data, size_t size);
}  // namespace rocksdb

using namespace rocksdb;

namespace gala {
namespace {

constexpr size_t checksumBytes = 4;
constexpr size_t footerBytes = 53;
constexpr size_t handlesOffset = 1;
constexpr size_t versionOffset = 41;

uint32_t loadLittleEndian(const char *bytes) {
    uint32_t value;
    std::memcpy(&value, bytes, sizeof value);
    return le32toh(value);
}

std::optional<uint64_t> takeVarint(Slice &input) {
    uint64_t value = 0;
    for (int shift = 0; shift < 64 && !input.empty(); shift += 7) {
        const uint64_t byte = static_cast<uint8_t>(input[0]);
        input.remove_prefix(1);
        value |= (byte & 0x7F) << shift;
        if (byte < 0x80) return value;
    }
    return std::nullopt;
}

/// Returns whether the next handle describes a block within the file.
bool takeHandle(Slice &input, uint64_t fileBytes) {
    const auto offset = takeVarint(input);
    const auto size = takeVarint(input);
    return offset && size && *offset < fileBytes && *size < fileBytes - *offset;
}

bool isValidFooter(const Slice &footer, uint64_t fileBytes) {
    if (footer.size() != footerBytes) return false;
    Slice handles(footer.data() + handlesOffset, versionOffset - handlesOffset);
    const bool hasMetaindex = takeHandle(handles, fileBytes);
    const bool hasIndex = takeHandle(handles, fileBytes);
    return hasMetaindex && hasIndex && loadLittleEndian(footer.data() + versionOffset) == GALA_TABLE_FORMAT_VERSION;
}

}  // namespace

IOStatus TableFormat::read(FileSystem &files, const std::string &path, TableFormat &format) {
    format.path = path;
    std::unique_ptr<FSRandomAccessFile> file;
    IOStatus status = files.NewRandomAccessFile(path, FileOptions(), &file, nullptr);
    if (status.ok()) status = files.GetFileSize(path, IOOptions(), &format.fileBytes, nullptr);
    if (!status.ok()) return status;
    if (format.fileBytes < footerBytes) return format.corruption("missing footer", 0);

    const uint64_t offset = format.fileBytes - footerBytes;
    char scratch[footerBytes];
    Slice footer;
    status = file->Read(offset, footerBytes, IOOptions(), &footer, scratch, nullptr);
    if (!status.ok()) return status;
    if (!isValidFooter(footer, format.fileBytes)) return format.corruption("invalid footer", offset);
    format.checksum = static_cast<ChecksumType>(footer[0]);
    return IOStatus::OK();
}

IOStatus TableFormat::verifyBlock(const Slice &block, uint64_t offset) const {
    if (block.size() <= checksumBytes) return corruption("truncated block", offset);
    const size_t coveredBytes = block.size() - checksumBytes;
    if (ComputeBuiltinChecksum(checksum, block.data(), coveredBytes) != loadLittleEndian(block.data() + coveredBytes)) {
        return corruption("block checksum mismatch", offset);
    }
    return IOStatus::OK();
}

IOStatus TableFormat::corruption(const std::string &problem, uint64_t offset) const {
    return IOStatus::Corruption(problem + " in " + path + " at offset " + std::to_string(offset));
}

}  // namespace gala
