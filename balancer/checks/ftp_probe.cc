// FTP, through libcurl: log in, and retrieve a file if one is named.
#include "balancer/checks/curl.h"
#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

std::string url_escaped(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped += c == '/' ? "/" : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return escaped;
}

// libcurl blocks until QUIT is answered. Closing the reading side of its sockets ends that wait at once.
// It is a base class so that it outlives the transfer.
struct FtpSockets {
  std::vector<int> open;

  void stop_reading() const {
    for (const int fd : open) ::shutdown(fd, SHUT_RD);
  }
  static int on_open(void* self, curl_socket_t fd, curlsocktype /*purpose*/) {
    static_cast<FtpSockets*>(self)->open.push_back(fd);
    return CURL_SOCKOPT_OK;
  }
  static int on_close(void* self, curl_socket_t fd) {
    std::erase(static_cast<FtpSockets*>(self)->open, fd);
    return ::close(fd);
  }
  static int on_trace(CURL* /*easy*/, curl_infotype type, char* text, std::size_t size, void* self) {
    if (type == CURLINFO_HEADER_OUT && std::string_view(text, size).starts_with("QUIT"))
      static_cast<FtpSockets*>(self)->stop_reading();
    return 0;
  }
};

class FtpProbe final : private FtpSockets, public CurlProbe {
 public:
  using CurlProbe::CurlProbe;
  ~FtpProbe() override {
    option(CURLOPT_HEADERFUNCTION, static_cast<curl_write_callback>(nullptr));
    option(CURLOPT_HEADERDATA, static_cast<void*>(nullptr));
    stop_reading();
  }

 private:
  void configure() override {
    const bool absolute = check_.request.starts_with('/');
    const std::string path =
        check_.request.empty() ? "" : (absolute ? "" : "/") + url_escaped(check_.request);
    option(CURLOPT_URL, fmt::format("ftp://{}:{}/{}", bracketed(check_.address), check_.port, path).c_str());
    option(CURLOPT_USERNAME, check_.login.empty() ? "Anonymous" : check_.login.c_str());
    option(CURLOPT_PASSWORD, (check_.password.empty() ? default_identity() : check_.password).c_str());
    option(CURLOPT_FTP_FILEMETHOD, long{CURLFTPMETHOD_NOCWD});
    option(CURLOPT_FTP_SKIP_PASV_IP, 1L);
    option(CURLOPT_NOBODY, check_.request.empty() ? 1L : 0L);
    auto* sockets = static_cast<FtpSockets*>(this);
    option(CURLOPT_SOCKOPTFUNCTION, on_open);
    option(CURLOPT_SOCKOPTDATA, sockets);
    option(CURLOPT_CLOSESOCKETFUNCTION, on_close);
    option(CURLOPT_CLOSESOCKETDATA, sockets);
    option(CURLOPT_DEBUGFUNCTION, on_trace);
    option(CURLOPT_DEBUGDATA, sockets);
    option(CURLOPT_VERBOSE, 1L);
    option(CURLOPT_HEADERFUNCTION, on_reply);
    option(CURLOPT_HEADERDATA, this);
  }

  // Once the download starts, nothing more is read from the control connection: libcurl would block on it.
  static std::size_t on_reply(char* text, std::size_t /*size*/, std::size_t count, void* self) {
    auto* probe = static_cast<FtpProbe*>(self);
    const std::string_view line(text, count);
    if (line.starts_with("150 ") || line.starts_with("125 ")) {
      probe->downloading_ = true;
      if (!probe->open.empty()) ::shutdown(probe->open.front(), SHUT_RD);
    }
    return ++probe->reply_lines_ > 1000 ? 0 : count;
  }

  bool acceptable(CURLcode code) const override {
    return code == CURLE_OK || (downloading_ && code == CURLE_RECV_ERROR);
  }
  void on_body(std::string_view bytes) override { search_.feed(bytes); }
  Outcome on_complete() override {
    return check_.request.empty() ? passed("Login succeeded")
                                  : judge_search(search_, check_.receive, "File retrieved");
  }

  Search search_{context_.pattern(check_.receive, {"multiline"})};
  bool downloading_ = false;
  int reply_lines_ = 0;
};

}  // namespace

ProbePtr ftp_probe(Context& context, const Check& check) {
  return std::make_unique<FtpProbe>(context, check);
}

}  // namespace systole::balancer::checks
