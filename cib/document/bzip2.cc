#include "cib/document/bzip2.h"

#include <bzlib.h>

#include <algorithm>
#include <climits>
#include <memory>

namespace systole::cib {
namespace {

constexpr std::size_t kBzip2InputMost = INT_MAX;

// Appends one stream's content to `out` and removes the stream from `data`.
Result<void> expand_stream(std::string_view& data, std::string& out, std::size_t limit) {
  bz_stream stream{};
  if (BZ2_bzDecompressInit(&stream, 0, 0) != BZ_OK) return fail(Errc::kIo, "Not enough memory for bzip2");
  const std::unique_ptr<bz_stream, int (*)(bz_stream*)> guard(&stream, BZ2_bzDecompressEnd);
  stream.next_in = const_cast<char*>(data.data());
  stream.avail_in = static_cast<unsigned>(std::min(data.size(), kBzip2InputMost));
  for (int status = BZ_OK; status != BZ_STREAM_END;) {
    char block[65536];
    stream.next_out = block;
    stream.avail_out = sizeof block;
    status = BZ2_bzDecompress(&stream);
    if (status != BZ_STREAM_END && (status != BZ_OK || stream.avail_out == sizeof block))
      return fail(Errc::kParse, "The bzip2 data is damaged or incomplete");
    out.append(block, sizeof block - stream.avail_out);
    if (out.size() > limit) return fail(Errc::kParse, "The bzip2 data expands to more than {} bytes", limit);
  }
  data.remove_prefix(static_cast<std::size_t>(stream.next_in - data.data()));
  return {};
}

}  // namespace

Result<std::string> bzip2(std::string_view data) {
  constexpr int kBlockSize = 1;  // In 100 kB: the fastest, and it needs about 1 MB of memory.
  if (data.size() > kBzip2InputMost) return fail(Errc::kIo, "{} bytes are too many to compress", data.size());
  std::string out(data.size() + data.size() / 100 + 600, '\0');  // The worst case, by libbz2's manual.
  auto size = static_cast<unsigned>(out.size());
  const int status =
      BZ2_bzBuffToBuffCompress(out.data(), &size, const_cast<char*>(data.empty() ? "" : data.data()),
                               static_cast<unsigned>(data.size()), kBlockSize, 0, 0);
  if (status != BZ_OK) return fail(Errc::kIo, "bzip2 compression failed with code {}", status);
  out.resize(size);
  return out;
}

Result<std::string> bunzip2(std::string_view data, std::size_t limit) {
  std::string out;
  do {
    if (auto ok = expand_stream(data, out, limit); !ok) return fail(std::move(ok.error()));
  } while (is_bzip2(data));
  return out;
}

}  // namespace systole::cib
