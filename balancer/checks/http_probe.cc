// An HTTP check: its URLs one after another, their redirects, and what each response must be.
#include <strings.h>

#include <algorithm>
#include <array>

#include "balancer/checks/http.h"
#include "balancer/checks/socket.h"
#include "base/os/libcurl.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

bool is_absolute_url(const std::string& text) {
  return ::strncasecmp(text.c_str(), "http://", 7) == 0 || ::strncasecmp(text.c_str(), "https://", 8) == 0;
}

std::string request_target(const std::string& path) {
  std::string target = path.starts_with('/') ? "" : "/";
  for (const char c : path) {
    if (c > ' ' && c <= '~')
      target += c;
    else
      target += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return target;
}

// `reference` may be relative to `base`.
std::optional<HttpRequest> parse_url(const std::string& base, const std::string& reference = {}) {
  if (!libcurl().loaded()) return std::nullopt;
  const std::unique_ptr<CURLU, void (*)(CURLU*)> url(libcurl().curl_url(), libcurl().curl_url_cleanup);
  for (const std::string* text : {&base, &reference})
    if (!text->empty() &&
        libcurl().curl_url_set(url.get(), CURLUPART_URL, text->c_str(), CURLU_ALLOW_SPACE) != CURLUE_OK)
      return std::nullopt;
  const auto part = [&url](CURLUPart which, unsigned flags = 0) {
    char* text = nullptr;
    std::string value = libcurl().curl_url_get(url.get(), which, &text, flags) == CURLUE_OK ? text : "";
    libcurl().curl_free(text);
    return value;
  };
  const std::string scheme = part(CURLUPART_SCHEME), host = part(CURLUPART_HOST), port = part(CURLUPART_PORT),
                    query = part(CURLUPART_QUERY), user = part(CURLUPART_USER, CURLU_URLDECODE);
  if (scheme != "http" && scheme != "https") return std::nullopt;
  return HttpRequest{.tls = scheme == "https",
                     .host = host.starts_with('[') ? host.substr(1, host.size() - 2) : host,
                     .port = leading_number<std::uint16_t>(part(CURLUPART_PORT, CURLU_DEFAULT_PORT)),
                     .target = request_target(part(CURLUPART_PATH) + (query.empty() ? "" : "?" + query)),
                     .host_header = port.empty() ? host : host + ":" + port,
                     .login = user.empty() ? "" : user + ":" + part(CURLUPART_PASSWORD, CURLU_URLDECODE)};
}

// Asks the real server for what a URL names, on the URL's port if it has one.
HttpRequest at_real_server(HttpRequest request, const Check& check) {
  const bool names_port = request.host_header.ends_with(fmt::format(":{}", request.port));
  if (!names_port && request.tls == check.tls) request.port = check.port;
  request.host = check.address;
  return request;
}

std::optional<HttpRequest> first_request(const Check& check, const CheckUrl& url) {
  const bool is_keepalived = check.dialect == Dialect::kKeepalived;
  std::optional<HttpRequest> request;
  if (is_absolute_url(url.path) && !is_keepalived) {
    request = parse_url(url.path);
    if (request && check.dialect == Dialect::kOwn && check.kind == CheckKind::kHttp)
      request = at_real_server(*request, check);
  } else {
    request = {check.tls, check.address, check.port, is_keepalived ? url.path : request_target(url.path),
               bracketed(check.address)};
    if (is_keepalived || (check.dialect == Dialect::kOwn && check.port != (check.tls ? 443 : 80)))
      request->host_header += ":" + std::to_string(check.port);
  }
  if (request && !check.http.login.empty()) request->login = check.http.login;
  if (request && !url.virtualhost.empty()) request->host_header = url.virtualhost;
  return request;
}

// Nothing if it is not followed. ldirectord goes wherever it is sent, and forgets the virtual host. We stay
// on the server.
std::optional<HttpRequest> redirected(const HttpRequest& from, const HttpResponse& response,
                                      Dialect dialect) {
  const int status = response.status;
  if (response.location.empty() || ((status < 301 || status > 303) && status != 307 && status != 308))
    return std::nullopt;
  const std::string scheme = from.tls ? "https://" : "http://";
  if (dialect == Dialect::kLdirectord)
    return parse_url(fmt::format("{}{}:{}{}", scheme, bracketed(from.host), from.port, from.target),
                     response.location);
  const std::string base = scheme + from.host_header + from.target;
  const auto named = parse_url(base);
  auto to = parse_url(base, response.location);
  if (!named || !to || (::strcasecmp(to->host.c_str(), named->host.c_str()) != 0 && to->host != from.host))
    return std::nullopt;
  to->host = from.host;
  to->login = from.login;
  if (to->tls == from.tls && to->port == named->port) to->port = from.port;
  return to;
}

class HttpProbe final : public Probe {
 public:
  using Probe::Probe;

 private:
  static constexpr int kMaxRedirects = 7;

  const CheckUrl& url() const {
    static const CheckUrl root;
    return check_.http.urls.empty() ? root : check_.http.urls[index_];
  }

  void start() override {
    redirects_ = 0;
    request_ = first_request(check_, url()).value_or(HttpRequest{});
    fetch();
  }

  // ldirectord judges a body that does not end by what has arrived.
  std::optional<Outcome> outcome_so_far() override {
    if (check_.dialect != Dialect::kLdirectord || !response_->has_header) return std::nullopt;
    Outcome judged = response_->judge();
    return judged.result.healthy ? std::optional(std::move(judged)) : std::nullopt;
  }

  void fetch() {
    response_.emplace(context_, url());
    const bool direct = check_.kind == CheckKind::kHttp && parse_ip(request_.host);
    fetch_ = (direct ? socket_fetch : curl_fetch)(context_, check_, request_, *response_);
    fetch_->run(fetched_);
  }

  void on_fetched() {
    Outcome result = *fetch_->outcome();
    fetch_.reset();
    certificate_expires_ = std::max(certificate_expires_, result.result.certificate_expires);
    if (!result.result.healthy) return finish(result);
    if (check_.http.follow_redirects) {
      if (auto next = redirected(request_, *response_, check_.dialect)) {
        if (++redirects_ > kMaxRedirects) return finish(failed("Too many redirects"));
        request_ = *next;
        return fetch();
      }
    }
    result = response_->judge();
    // Without a login, 401 is an unexpected status like any other.
    if (!result.result.healthy && response_->status == 401 && !request_.login.empty())
      result.result.impairment = Impairment::kRefused;
    if (!result.result.healthy && check_.http.urls.size() > 1)
      result = failed(url().path + ": " + result.result.reason);
    if (!result.result.healthy || ++index_ >= check_.http.urls.size()) return finish(std::move(result));
    start();
  }

  std::size_t index_ = 0;
  int redirects_ = 0;
  HttpRequest request_;
  std::optional<HttpResponse> response_;
  Timer fetched_{context_.poller, [this] { on_fetched(); }};
  ProbePtr fetch_;
};

}  // namespace

HttpResponse::HttpResponse(Context& context, const CheckUrl& url) : url_(url) {
  if (!url.regex.empty())
    search_.emplace(context.pattern(url.regex, url.regex_options), url.regex_min_offset,
                    url.regex_max_offset);
  if (url.digest.empty()) return;
  digest_.reset(EVP_MD_CTX_new());
  if (digest_ && EVP_DigestInit_ex(digest_.get(), EVP_md5(), nullptr) != 1) digest_.reset();
}

void HttpResponse::add_text(std::string_view bytes) {
  if (search_) search_->feed(bytes);
}

void HttpResponse::add_digested(std::string_view bytes) {
  if (digest_) EVP_DigestUpdate(digest_.get(), bytes.data(), bytes.size());
}

Outcome HttpResponse::judge() {
  const std::string reason = fmt::format("HTTP status {}", status);
  const auto has_status = [this](const auto& range) {
    return status >= range.first && status <= range.second;
  };
  if (url_.status_codes.empty() ? status / 100 != 2 : std::ranges::none_of(url_.status_codes, has_status))
    return failed(reason);
  if (!url_.digest.empty()) {
    std::array<unsigned char, 16> bytes{};
    if (!digest_ || EVP_DigestFinal_ex(digest_.get(), bytes.data(), nullptr) != 1)
      return failed("MD5 is not available on this host");
    const std::string digest = fmt::format("{:02x}", fmt::join(bytes, ""));
    if (::strcasecmp(digest.c_str(), url_.digest.c_str()) != 0)
      return failed(fmt::format("The body's digest is {}, not {}", digest, url_.digest));
  }
  return search_ ? judge_search(*search_, url_.regex, reason, !url_.regex_no_match) : passed(reason);
}

ProbePtr http_probe(Context& context, const Check& check) {
  return std::make_unique<HttpProbe>(context, check);
}

Result<void> validate_http(const Check& check) {
  // A plain request does without libcurl, which takes longer to load than the check takes, and which a bundle
  // lacks. Without it no redirect is followed.
  const bool is_plain = check.dialect == Dialect::kOwn && check.kind == CheckKind::kHttp && !check.tls &&
                        check.http.urls.size() == 1 && !is_absolute_url(check.http.urls.front().path);
  if (auto loaded = is_plain ? Result<void>() : libcurl().loaded(); !loaded) return loaded;
  for (const CheckUrl& url : check.http.urls) {
    if (!first_request(check, url))
      return fail(Errc::kInvalidConfig, "The request \"{}\" is not a valid URL", url.path);
    if (check.kind == CheckKind::kHttpProxy && !is_absolute_url(url.path))
      return fail(Errc::kInvalidConfig,
                  "An http_proxy check needs an absolute URL as its request, not \"{}\"", url.path);
    if ((url.virtualhost + url.path).find_first_of("\r\n") != std::string::npos)
      return fail(Errc::kInvalidConfig, "The virtual host or the path contains a line break");
    if (url.regex.empty()) continue;
    if (auto pattern = compile_pattern(url.regex, url.regex_options); !pattern) return fail(pattern.error());
  }
  return {};
}

}  // namespace systole::balancer::checks
