// DNS, through c-ares. Only the checked server is asked.
#include <ares.h>
#include <arpa/nameser.h>
#include <netdb.h>
#include <sys/epoll.h>

#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

struct DnsQuestion {
  std::string name;
  int type = 0;  // 0 if unknown.
};

DnsQuestion question_of(const Check& check) {
  static const std::map<std::string, int> types = {{"A", ns_t_a},      {"NS", ns_t_ns}, {"CNAME", ns_t_cname},
                                                   {"SOA", ns_t_soa},  {"MX", ns_t_mx}, {"TXT", ns_t_txt},
                                                   {"AAAA", ns_t_aaaa}};
  std::string name = check.request.substr(check.request.starts_with('/') ? 1 : 0);
  if (!check.dns_type.empty())
    return {name.empty() ? "." : name, types.contains(check.dns_type) ? types.at(check.dns_type) : 0};
  if (name.empty()) return {".", ns_t_ns};
  const auto address = parse_ip(name);
  if (!address) return {name, ns_t_a};
  const auto& bytes = address->bytes;
  if (!address->v6())
    return {fmt::format("{}.{}.{}.{}.in-addr.arpa", bytes[3], bytes[2], bytes[1], bytes[0]), ns_t_ptr};
  name = "ip6.arpa";
  for (const unsigned char byte : bytes) name.insert(0, fmt::format("{:x}.{:x}.", byte & 0xf, byte >> 4));
  return {name, ns_t_ptr};
}

// The addresses of A records, or the names of PTR records.
std::vector<std::string> answers_in(const unsigned char* reply, int size, int type) {
  std::vector<std::string> answers;
  hostent* host = nullptr;
  const in_addr unused{};
  if ((type == ns_t_a
           ? ares_parse_a_reply(reply, size, &host, nullptr, nullptr)
           : ares_parse_ptr_reply(reply, size, &unused, sizeof unused, AF_INET, &host)) != ARES_SUCCESS)
    return answers;
  for (char** item = type == ns_t_a ? host->h_addr_list : host->h_aliases; *item != nullptr; ++item)
    answers.emplace_back(type == ns_t_a ? to_string(address_from(Family::kIpv4, *item)) : *item);
  ares_free_hostent(host);
  return answers;
}

class DnsProbe final : public Probe {
 public:
  using Probe::Probe;
  ~DnsProbe() override {
    if (channel_ != nullptr) ares_destroy(channel_);
  }

 private:
  void start() override {
    ares_options options{};
    options.flags = ARES_FLAG_NOCHECKRESP | (check_.udp || !check_.dns_type.empty() ? 0 : ARES_FLAG_USEVC);
    // Three tries fit into the check's timeout; c-ares doubles the wait each time.
    options.timeout = static_cast<int>(std::clamp<std::int64_t>(check_.timeout.count() / 4, 1, 3'600'000));
    options.tries = 3;
    options.sock_state_cb = on_socket;
    options.sock_state_cb_data = this;
    int status = ares_init_options(
        &channel_, &options, ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB);
    if (status == ARES_SUCCESS)
      status = ares_set_servers_ports_csv(
          channel_, fmt::format("{}:{}", bracketed(check_.address), check_.port).c_str());
    if (status != ARES_SUCCESS) return finish(library_failure(ares_strerror(status)));
    ares_set_socket_configure_callback(channel_, configure_socket, this);
    ares_query(channel_, question_.name.c_str(), ns_c_in, question_.type, on_answer, this);
    process(ARES_SOCKET_BAD, 0);
  }

  void process(int fd, std::uint32_t events) {
    if (received_too_much(fd)) return finish(reply_too_long());
    ares_process_fd(channel_, (events & ~EPOLLOUT) != 0 ? fd : ARES_SOCKET_BAD,
                    (events & EPOLLOUT) != 0 ? fd : ARES_SOCKET_BAD);
    timeval wait{};
    if (ares_timeout(channel_, nullptr, &wait) != nullptr)
      timer_.after(Seconds(wait.tv_sec) + Milliseconds(wait.tv_usec / 1000 + 1));
  }

  static int configure_socket(ares_socket_t fd, int /*type*/, void* self) {
    auto* probe = static_cast<DnsProbe*>(self);
    const auto problem = prepare_socket(
        fd, probe->check_.address.find(':') == std::string::npos ? AF_INET : AF_INET6, probe->check_);
    if (problem) probe->finish(*problem);
    return problem ? -1 : ARES_SUCCESS;
  }

  static void on_socket(void* self, ares_socket_t fd, int readable, int writable) {
    auto* probe = static_cast<DnsProbe*>(self);
    probe->watches_.erase(fd);
    if (readable == 0 && writable == 0) return;
    Watch& watch = probe->watches_
                       .try_emplace(fd, probe->context_.poller,
                                    [probe, fd](std::uint32_t events) { probe->process(fd, events); })
                       .first->second;
    probe->watch_or_finish(watch, fd, (readable != 0 ? EPOLLIN : 0U) | (writable != 0 ? EPOLLOUT : 0U));
  }

  static void on_answer(void* self, int status, int /*timeouts*/, unsigned char* reply, int size) {
    auto* probe = static_cast<DnsProbe*>(self);
    if (status != ARES_EDESTRUCTION) probe->finish(probe->judge(status, reply, size));
  }

  Outcome judge(int status, const unsigned char* reply, int size) {
    if (!check_.dns_type.empty() && status == ARES_ENODATA) return passed("Answered without records");
    if (status != ARES_SUCCESS)
      return library_failure(ares_strerror(status),
                             status == ARES_EREFUSED ? Impairment::kRefused : Impairment::kNone);
    if (!check_.dns_type.empty() || question_.type == ns_t_ns) return passed("Answered");
    const std::vector<std::string> answers = answers_in(reply, size, question_.type);
    Search search(context_.pattern(check_.receive, {"multiline"}));
    search.feed(fmt::format("{}", fmt::join(answers, "\n")));
    if (!answers.empty() && search.found() == true)
      return passed(fmt::format("Answered {}", fmt::join(answers, " ")));
    return failed(fmt::format("No answer matches \"{}\": {}", check_.receive, fmt::join(answers, " ")));
  }

  const DnsQuestion question_ = question_of(check_);
  ares_channel channel_ = nullptr;
  std::map<int, Watch> watches_;
  Timer timer_{context_.poller, [this] { process(ARES_SOCKET_BAD, 0); }};
};

}  // namespace

ProbePtr dns_probe(Context& context, const Check& check) {
  return std::make_unique<DnsProbe>(context, check);
}

Result<void> validate_dns(const Check& check) {
  if (question_of(check).type != 0) return {};
  return fail(Errc::kInvalidConfig, "Unknown DNS query type \"{}\"; use A, NS, CNAME, SOA, MX, TXT or AAAA",
              check.dns_type);
}

}  // namespace systole::balancer::checks
