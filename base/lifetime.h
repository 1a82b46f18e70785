// Lifetime: lets a callback find out whether the object that it would use is still there.
#pragma once

#include <memory>

namespace systole {

class Lifetime {
 public:
  // A callback captures this. It is true until the lifetime has ended or was destroyed.
  class Watch {
   public:
    explicit operator bool() const { return !token_.expired(); }

   private:
    friend class Lifetime;
    explicit Watch(const std::shared_ptr<char>& token) : token_(token) {}
    std::weak_ptr<char> token_;
  };

  Lifetime() = default;
  Lifetime(Lifetime&&) = default;
  Lifetime& operator=(Lifetime&&) = default;

  Watch watch() const { return Watch(token_); }
  explicit operator bool() const { return token_ != nullptr; }
  // For a destructor whose own work, or that of other members, may still run callbacks.
  void end() { token_.reset(); }

 private:
  std::shared_ptr<char> token_ = std::make_shared<char>();
};

}  // namespace systole
