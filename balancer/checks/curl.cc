#include "balancer/checks/curl.h"

#include <sys/epoll.h>

#include "balancer/checks/socket.h"

namespace systole::balancer::checks {

CurlMulti::~CurlMulti() {
  if (multi_ != nullptr) curl_multi_cleanup(multi_);
}

bool CurlMulti::add(CURL* easy) {
  if (multi_ == nullptr) {
    multi_ = curl_multi_init();
    if (multi_ == nullptr) return false;
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_PIPELINING, CURLPIPE_NOTHING);
  }
  return curl_multi_add_handle(multi_, easy) == CURLM_OK;
}

void CurlMulti::remove(CURL* easy) {
  if (multi_ != nullptr) curl_multi_remove_handle(multi_, easy);
  std::erase_if(watches_, [easy](const auto& entry) { return entry.second.first == easy; });
}

namespace {
CurlProbe* probe_of(CURL* easy) {
  void* probe = nullptr;
  curl_easy_getinfo(easy, CURLINFO_PRIVATE, &probe);
  return static_cast<CurlProbe*>(probe);
}
}  // namespace

int CurlMulti::on_socket(CURL* easy, curl_socket_t fd, int what, void* self, void* /*unused*/) {
  auto* multi = static_cast<CurlMulti*>(self);
  multi->watches_.erase(fd);
  CurlProbe* probe = probe_of(easy);
  if (what == CURL_POLL_REMOVE || probe == nullptr) return 0;
  auto watch = std::make_unique<Watch>(multi->poller_, [multi, probe, fd](std::uint32_t events) {
    if (received_too_much(fd))
      probe->finish(reply_too_long());
    else
      multi->act(fd, events);
  });
  probe->watch_or_finish(
      *watch, fd,
      ((what & CURL_POLL_IN) != 0 ? EPOLLIN : 0U) | ((what & CURL_POLL_OUT) != 0 ? EPOLLOUT : 0U));
  multi->watches_[fd] = {easy, std::move(watch)};
  return 0;
}

int CurlMulti::on_timer(CURLM* /*multi*/, long milliseconds, void* self) {
  Timer& timer = static_cast<CurlMulti*>(self)->timer_;
  milliseconds < 0 ? timer.cancel() : timer.after(Milliseconds(milliseconds));
  return 0;
}

void CurlMulti::act(curl_socket_t fd, std::uint32_t events) {
  const int flags = ((events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0 ? CURL_CSELECT_IN : 0) |
                    ((events & EPOLLOUT) != 0 ? CURL_CSELECT_OUT : 0);
  int count = 0;
  curl_multi_socket_action(multi_, fd, flags, &count);
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count))
    if (message->msg == CURLMSG_DONE) probe_of(message->easy_handle)->complete(message->data.result);
  // libcurl does not report a timeout again if it has not changed, though our timer has fired.
  long milliseconds = -1;
  curl_multi_timeout(multi_, &milliseconds);
  on_timer(multi_, milliseconds, this);
}

CurlProbe::~CurlProbe() {
  leaving_ = true;
  if (easy_ == nullptr) return;
  context_.curl.remove(easy_);
  curl_easy_cleanup(easy_);
}

void CurlProbe::list_option(CURLoption name, const std::string& item) {
  option(name, lists_.emplace_back(curl_slist_append(nullptr, item.c_str()), curl_slist_free_all).get());
}

void CurlProbe::start() {
  easy_ = curl_easy_init();
  if (easy_ == nullptr) return finish(system_failure(ENOMEM));
  option(CURLOPT_PRIVATE, this);
  option(CURLOPT_ERRORBUFFER, error_.data());
  option(CURLOPT_PROXY, "");  // None from the environment.
  option(CURLOPT_NOPROXY, "");
  option(CURLOPT_PROTOCOLS_STR, "http,https");
  option(CURLOPT_NOSIGNAL, 1L);
  option(CURLOPT_QUICK_EXIT, 1L);  // Do not wait for a name lookup that hangs.
  option(CURLOPT_FRESH_CONNECT, 1L);
  option(CURLOPT_FORBID_REUSE, 1L);
  option(CURLOPT_SSL_VERIFYPEER, 0L);
  option(CURLOPT_SSL_VERIFYHOST, 0L);
  option(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
  option(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  option(CURLOPT_OPENSOCKETFUNCTION, open_socket);
  option(CURLOPT_OPENSOCKETDATA, this);
  option(CURLOPT_WRITEFUNCTION, write);
  option(CURLOPT_WRITEDATA, this);
  configure();
  if (!context_.curl.add(easy_)) finish(system_failure(ENOMEM));
}

curl_socket_t CurlProbe::open_socket(void* self, curlsocktype /*purpose*/, curl_sockaddr* address) {
  auto* probe = static_cast<CurlProbe*>(self);
  Fd fd(::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol));
  const auto problem =
      fd.open() ? prepare_socket(fd.get(), address->family, probe->check_) : system_failure(errno);
  if (!problem) return fd.release();
  probe->finish(*problem);
  return CURL_SOCKET_BAD;
}

std::size_t CurlProbe::write(char* bytes, std::size_t /*size*/, std::size_t count, void* self) {
  auto* probe = static_cast<CurlProbe*>(self);
  if (probe->leaving_) return 0;
  if ((probe->received_ += count) > kMaxReplyBytes) probe->finish(reply_too_long());
  if (probe->finished()) return 0;
  probe->on_body({bytes, count});
  return count;
}

void CurlProbe::complete(CURLcode code) {
  long status = 0;
  curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  const bool broke_off = status != 0 && (code == CURLE_PARTIAL_FILE || code == CURLE_RECV_ERROR);
  if (code == CURLE_OK || broke_off) return finish(on_complete());
  long error = 0;
  curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &error);
  if (code == CURLE_COULDNT_CONNECT && error != 0) return finish(system_failure(static_cast<int>(error)));
  finish(library_failure(error_[0] != '\0' ? error_.data() : curl_easy_strerror(code)));
}

}  // namespace systole::balancer::checks
