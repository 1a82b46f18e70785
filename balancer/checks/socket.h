// Sockets for checks, and the two kinds of probe that speak over one: a stream and a datagram exchange.
#pragma once

#include <sys/socket.h>

#include "balancer/checks/probe.h"
#include "base/net/address.h"

struct ssl_st;

namespace systole::balancer::checks {

std::string bracketed(const std::string& address);  // An IPv6 address in brackets; others as they are.
std::string local_endpoint(int fd);                 // "10.0.0.1:4711"
// Applies the check's source address, port, interface and mark. Returns what went wrong, if anything.
std::optional<Outcome> prepare_socket(int fd, int family, const Check& check);
// Whether a TCP socket that a library reads has received more than kMaxReplyBytes.
bool received_too_much(int fd);

// A TCP connection, with TLS if asked for. The server's certificate is not verified.
class StreamProbe : public Probe {
 public:
  StreamProbe(Context& context, const Check& check, bool tls);
  ~StreamProbe() override;

 protected:
  void start() override { connect(check_.address, check_.port); }
  void connect(const std::string& address, std::uint16_t port);
  void send(std::string_view bytes) { output_ += bytes; }  // Also before connect().
  void end_output() { end_output_ = true; }                // Half-closes after what was sent.
  void reset_on_close();                                   // Leaves no socket in TIME_WAIT.
  void flush();                                            // Needed after send() outside the handlers below.
  int socket() const { return socket_.get(); }

  virtual bool prepare_tls(ssl_st* /*tls*/) { return true; }  // False: it has finished the probe.
  virtual void on_connected() {}
  virtual void on_sent() {}
  virtual void on_data(std::string_view bytes) = 0;
  virtual void on_end() { finish(failed("The server closed the connection")); }
  virtual void on_broken(const Outcome& cause) { finish(cause); }  // A reset, or any end of TLS.

 private:
  void on_ready();
  bool establish();
  void receive();
  void wait_for_tls(int result);

  bool use_tls_;
  Fd socket_;
  Watch watch_;
  ssl_st* tls_ = nullptr;
  std::string output_;
  std::size_t received_ = 0;
  bool connected_ = false, established_ = false, end_output_ = false, tls_wants_write_ = false;
};

// A stream whose replies are lines.
class LineProbe : public StreamProbe {
 public:
  using StreamProbe::StreamProbe;

 protected:
  virtual void on_line(std::string_view line) = 0;

 private:
  void on_data(std::string_view bytes) override;
  std::string input_;
};

// One request in a datagram, and the replies to it.
class DatagramProbe : public Probe {
 public:
  // With `resend`, the request is repeated each second.
  DatagramProbe(Context& context, const Check& check, bool resend);

 protected:
  void start() override;
  int socket() const { return socket_.get(); }
  virtual int open_socket(int family);
  virtual std::string request() = 0;
  virtual void on_sent() {}
  virtual void on_reply(std::string_view bytes) = 0;

 private:
  void transmit();
  void receive();

  bool resend_;
  Fd socket_;
  Watch watch_;
  Timer timer_;
  std::string request_;
  int replies_ = 0;
};

}  // namespace systole::balancer::checks
