#include "agents/fence/redfish/https.h"

#include <algorithm>
#include <array>

#include "agents/fence/protocol/bmc_address.h"
#include "base/text.h"
#include "base/version.h"

namespace systole::fence::redfish {
namespace {

constexpr std::size_t kMostBodyBytes = 1 << 20, kMostWordBytes = 4096;
constexpr int kMostRedirects = 3;
constexpr std::string_view kAlphanumeric = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

using Url = std::unique_ptr<CURLU, void (*)(CURLU*)>;

bool is_alphanumeric_or(std::string_view others, std::string_view text) {
  return text.find_first_not_of(fmt::format("{}{}", kAlphanumeric, others)) == text.npos;
}

std::string origin_of(const Options& options) {
  const std::string host = bmc_host(options);
  const bool bare_ipv6 = host.find(':') != host.npos && !host.starts_with('[');
  return fmt::format("https://{}:{}", bare_ipv6 ? "[" + host + "]" : host, options.integer("ipport"));
}

// Null unless the text is an absolute URL.
Url parse_url(const std::string& text) {
  Url url(libcurl().curl_url(), libcurl().curl_url_cleanup);
  if (url && libcurl().curl_url_set(url.get(), CURLUPART_URL, text.c_str(), 0) != CURLUE_OK) url.reset();
  return url;
}

std::string url_part(const Url& url, CURLUPart part) {
  char* text = nullptr;
  if (libcurl().curl_url_get(url.get(), part, &text, CURLU_DEFAULT_PORT) != CURLUE_OK) return {};
  const std::unique_ptr<char, void (*)(void*)> owner(text, libcurl().curl_free);
  return text;
}

std::size_t append_to_body(char* data, std::size_t /*one*/, std::size_t count, void* target) {
  auto& body = *static_cast<std::string*>(target);
  if (body.size() + count > kMostBodyBytes) return 0;
  body.append(data, count);
  return count;
}

bool is_redirect(long status) { return status == 301 || status == 302 || status == 307 || status == 308; }

}  // namespace

bool is_plain_word(std::string_view text) {
  return !text.empty() && text.size() <= kMostWordBytes &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

bool is_path(std::string_view text) {
  return is_plain_word(text) && text.starts_with('/') && !text.starts_with("//");
}

Result<void> check_https_options(const Options& options) {
  if (auto loaded = libcurl().loaded(); !loaded) return loaded;
  const std::string host = bmc_host(options), pin = options.text("ssl_pin");
  if (!host.empty() && (!is_alphanumeric_or(".-_:[]%", host) || !parse_url(origin_of(options)))) {
    return fail(Errc::kInvalidConfig,
                "Invalid value for ip (expected an address or a host name; a port belongs in ipport)");
  }
  if (!options.flag("ssl")) {
    return fail(Errc::kUnsupported,
                "ssl=0 is not supported: Redfish takes a password only over HTTPS. Remove it");
  }
  const bool insecure = options.flag("ssl_insecure");
  if (options.given("ssl_secure") && options.flag("ssl_secure") == insecure) {
    return fail(Errc::kInvalidConfig,
                "Remove ssl_secure: the certificate is verified unless ssl_insecure is set");
  }
  if (std::ranges::count(std::array{insecure, !pin.empty(), options.given("ssl_ca_file")}, true) > 1)
    return fail(Errc::kInvalidConfig, "Set only one of ssl_ca_file, ssl_pin and ssl_insecure");
  if (!pin.empty() && (pin.size() != 44 || pin.back() != '=' || !is_alphanumeric_or("+/", pin.substr(0, 43))))
    return fail(Errc::kInvalidConfig, "Invalid value for ssl_pin (expected a SHA-256 digest in Base64)");
  return {};
}

Https::Https(const Options& options, Trace& trace)
    : options_(options), trace_(trace), origin_(origin_of(options)) {}

Result<std::string> Https::path_of(const std::string& link) const {
  if (is_path(link)) return link;
  const Url own = parse_url(origin_);
  const Url url = parse_url(link.starts_with("//") ? "https:" + link : link);
  if (!own || !url || !is_plain_word(link))
    return fail(Errc::kParse, "the answer lacks a valid link. Check redfish_uri and systems_uri");
  for (const CURLUPart part : {CURLUPART_SCHEME, CURLUPART_HOST, CURLUPART_PORT}) {
    if (equal_ignoring_case(url_part(url, part), url_part(own, part))) continue;
    return fail(Errc::kDenied, "the BMC refers to {}://{}:{}, which gets no credentials. Check ip and ipport",
                url_part(url, CURLUPART_SCHEME), url_part(url, CURLUPART_HOST),
                url_part(url, CURLUPART_PORT));
  }
  const std::string query = url_part(url, CURLUPART_QUERY);
  return url_part(url, CURLUPART_PATH) + (query.empty() ? "" : "?" + query);
}

Result<Response> Https::send(Request request, Milliseconds limit) {
  for (int redirects = 0; redirects <= kMostRedirects; ++redirects) {
    auto response = send_once(request, limit);
    if (!response || !is_redirect(response->status)) return response;
    const auto path = path_of(response->location);
    if (!path) return fail(path.error());
    request.path = *path;
  }
  return fail(Errc::kParse, "the BMC redirects more than {} times. Check redfish_uri and systems_uri",
              kMostRedirects);
}

void Https::set_connection_options() {
  set(CURLOPT_PROTOCOLS, long{CURLPROTO_HTTPS});
  set(CURLOPT_PROXY, "");  // None from the environment.
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_USERAGENT, "systole-fence-redfish/" SYSTOLE_VERSION);
  // Do not wait for a name lookup that hangs. Before version 7.87, the resolver's own timeout ends the wait.
  libcurl().curl_easy_setopt(curl_.get(), CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(timeout_option(options_, "login_timeout").count()));
  set(CURLOPT_ERRORBUFFER, details_.data());
  set(CURLOPT_WRITEFUNCTION, append_to_body);
  set(CURLOPT_HEADERFUNCTION, ResponseHeaders::on_line);
  if (options_.given("ssl_ca_file")) {
    set(CURLOPT_CAINFO, options_.text("ssl_ca_file").c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (options_.given("ssl_pin"))
    set(CURLOPT_PINNEDPUBLICKEY, ("sha256//" + options_.text("ssl_pin")).c_str());
  if (options_.given("ssl_pin") || options_.flag("ssl_insecure")) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  }
}

Result<Response> Https::send_once(const Request& request, Milliseconds limit) {
  if (!curl_) {
    curl_.reset(libcurl().curl_easy_init());
    if (!curl_) return fail(Errc::kIo, "libcurl could not be initialised");
    set_connection_options();
  }
  std::vector<std::string> lines{"Accept: application/json", "OData-Version: 4.0", "Cache-Control: no-cache"};
  if (!request.token.empty()) lines.push_back("X-Auth-Token: " + request.token);
  set(CURLOPT_HTTPGET, 1L);
  if (!request.body.empty()) {
    lines.insert(lines.end(), {"Content-Type: application/json", "Expect:"});
    set(CURLOPT_POSTFIELDS, request.body.c_str());
  }
  std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(nullptr, libcurl().curl_slist_free_all);
  for (const std::string& line : lines)
    headers.reset(libcurl().curl_slist_append(headers.release(), line.c_str()));
  Response response;
  ResponseHeaders received;
  set(CURLOPT_URL, (origin_ + request.path).c_str());
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  set(CURLOPT_HTTPHEADER, headers.get());
  set(CURLOPT_USERNAME, request.user.empty() ? nullptr : request.user.c_str());
  set(CURLOPT_PASSWORD, request.user.empty() ? nullptr : request.password.c_str());
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(std::max(limit, Milliseconds(1)).count()));
  set(CURLOPT_WRITEDATA, &response.body);
  set(CURLOPT_HEADERDATA, &received);
  const Time began = monotonic_now();
  const CURLcode code = setup_ == CURLE_OK ? libcurl().curl_easy_perform(curl_.get()) : setup_;
  const Duration took = monotonic_now() - began;
  slowest_ = std::max(slowest_, took);
  if (code != CURLE_OK) return failure(code, took);
  libcurl().curl_easy_getinfo(curl_.get(), CURLINFO_RESPONSE_CODE, &response.status);
  response.location = received.value("location");
  response.token = received.value("x-auth-token");
  const std::string age = received.value("age");
  response.cached = !age.empty() && age != "0";
  // Only a session is deleted, and some BMCs make its token a part of its path.
  trace_.note(fmt::format("{} {}: {}", request.method,
                          request.method == "DELETE" ? "the session" : request.path, response.status));
  return response;
}

std::unexpected<Error> Https::failure(CURLcode code, Duration took) const {
  const char* cause = details_.front() != '\0' ? details_.data() : libcurl().curl_easy_strerror(code);
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT:
      return fail(
          Errc::kTimeout,
          "no answer within {}. Check ip and the BMC's network, or raise login_timeout and shell_timeout",
          seconds_text(std::chrono::round<std::chrono::duration<long, std::deci>>(took)));
    case CURLE_PEER_FAILED_VERIFICATION:
      return fail(Errc::kDenied,
                  "the BMC's certificate is not trusted, has expired, or is not for {}. Set ssl_ca_file or "
                  "ssl_pin, or ssl_insecure=1 to accept any certificate",
                  bmc_host(options_));
    case CURLE_SSL_PINNEDPUBKEYNOTMATCH:
      return fail(Errc::kDenied, "the BMC's certificate has another key. Check ip and ssl_pin");
    case CURLE_SSL_CACERT_BADFILE:
      return fail(Errc::kIo, "the trusted certificates could not be read. Check ssl_ca_file on this node");
    case CURLE_SSL_CONNECT_ERROR:
      return fail(Errc::kIo,
                  "the TLS handshake failed ({}). Check ipport, and that the BMC offers TLS 1.2 or later",
                  cause);
    case CURLE_WRITE_ERROR:
      return fail(Errc::kParse, "the answer exceeds {} bytes. Check redfish_uri and systems_uri",
                  kMostBodyBytes);
    default:
      return fail(Errc::kIo, "{}. Check ip, ipport, and that Redfish is enabled", cause);
  }
}

}  // namespace systole::fence::redfish
