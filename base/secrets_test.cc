#include "base/secrets.h"
#include <gmock/gmock.h>
#include <map>
#include "base/shell_quoted.h"

namespace systole {
namespace {

TEST(SecretRules, SecretsWithinAValueAreFound) {
  const std::map<std::string_view, std::vector<std::string_view>> cases = {
      {"http://h/health?token=T1&x=1&api_key=K2", {"T1", "K2"}},
      {"pg://app:a/b@db/x", {"a/b"}},
      {"pg://app:a@b@db/x", {"a@b"}},
      {"http://h:8080/to/a@b", {}},
      {"curl -H 'Authorization: Basic QQ==' -H \"X-Api-Key: K3\"", {"Basic QQ==", "K3"}},
      {"run --password 'two words' --token=T4 -v", {"two words", "T4"}},
      {"mysql -h db -pS1 app", {"S1"}},
      {"-uroot -p'S 2'", {"S 2"}},
      {"mysql -u root -p app", {}},
      {"httpd -p8080 -P 22", {}},
      {"ipmitool -I lanplus -U admin -P S3 power status", {"S3"}},
      {"curl -s -u admin:S4 http://h/", {"S4"}},
      {"podman run -u 1000:1000 image", {}},
      {"sshpass -p S5 ssh h", {"S5"}},
      {"mysql\nhttpd -p80", {}},
      {R"({"user": "u", "password": "S6", "n": 1})", {"S6"}},
      {"'DB_PASSWORD=two words' A=1", {"two words"}},
      {"--masterauth S7", {"S7"}},
      {"password=", {}},
      {"password='", {}}};
  for (const auto& [text, secrets] : cases)
    EXPECT_EQ(inline_secrets(text, TextKind::kValue), secrets) << text;
}

TEST(SecretRules, TheClustersOwnTokensAndKeysAreNotSecret) {
  EXPECT_THAT(inline_secrets("token: 3000 <op transition-key=\"1:2\"/> passwd=x", TextKind::kProse),
              testing::ElementsAre("x"));
}

TEST(SecretRules, OutputLosesNamedDeclaredAndEmbeddedSecrets) {
  const std::map<std::string, std::string> given = {{"api_key", "abcd"}, {"password", "abcdefgh"},
                                                    {"pin", "4711"},     {"url", "x://u:inner@h"},
                                                    {"user", "admin"},   {"use_key", "true"}};
  EXPECT_EQ(without_secrets("admin abcdefgh abcd 4711 inner true", given, {"pin"}),
            "admin *** *** *** *** true");
}

TEST(ShellQuoted, OnlyAPlainWordStaysBare) {
  EXPECT_EQ(shell_quoted("db-1.example:0"), "db-1.example:0");
  EXPECT_EQ(shell_quoted("it's $(id); x"), R"('it'\''s $(id); x')");
  EXPECT_EQ(shell_quoted(""), "''");
}

}  // namespace
}  // namespace systole
