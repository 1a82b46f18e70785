// The base of checks that go through health's areas one after the other, and collect their findings.
#pragma once

#include "admin/findings/finding.h"

namespace systole::cli {

class Checklist {
 protected:
  using Grade = Finding::Grade;
  using enum Finding::Kind;

  void begin(const char* area) {
    area_ = area;
    clean_ = true;
  }
  struct Topic {
    Finding::Kind kind = kOther;
    std::string object = {};
  };
  void add(Finding finding) {
    findings_.push_back(std::move(finding));
    clean_ = false;
  }
  void add(Grade grade, Topic topic, std::string text, std::string remedy) {
    add({grade, area_, std::move(text), std::move(remedy), topic.kind, std::move(topic.object)});
  }
  void wrong(Topic topic, std::string text, std::string remedy, std::vector<Fix> fixes = {}) {
    add(Grade::kWrong, std::move(topic), std::move(text), std::move(remedy));
    findings_.back().fixes = std::move(fixes);
  }
  void note(std::string text, std::string remedy) {
    add(Grade::kNote, {kOther}, std::move(text), std::move(remedy));
  }
  void set_scope(Finding::Scope scope) { findings_.back().own_scope = scope; }  // Of the last one.
  // What is said of an area in which nothing was found.
  void good(std::string text) {
    if (clean_) findings_.push_back({Grade::kGood, area_, std::move(text), ""});
  }

  Findings findings_;

 private:
  const char* area_ = "";
  bool clean_ = true;
};

}  // namespace systole::cli
