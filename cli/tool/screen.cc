#include "cli/tool/screen.h"

#include <ncurses.h>

#include <clocale>
#include <cstdio>

#include "admin/session/host.h"
#include "base/text.h"
#include "cli/tool/output.h"
#include "cli/tool/screen_layout.h"

namespace systole::cli {
namespace {

using Paint = LiveView::Paint;

chtype attributes_of(Paint paint) {
  switch (paint) {
    case Paint::kBold:
      return A_BOLD;
    case Paint::kGood:
    case Paint::kWarning:
    case Paint::kBad:
      return static_cast<chtype>(COLOR_PAIR(static_cast<int>(paint)));
    case Paint::kPlain:
      break;
  }
  return A_NORMAL;
}

// While newterm() has one.
class Screen {
 public:
  Screen() {
    cbreak();
    noecho();
    nodelay(stdscr, TRUE);
    keypad(stdscr, TRUE);
    curs_set(0);
    if (has_colors()) {
      start_color();
      use_default_colors();
      init_pair(static_cast<short>(Paint::kGood), COLOR_GREEN, -1);
      init_pair(static_cast<short>(Paint::kWarning), COLOR_YELLOW, -1);
      init_pair(static_cast<short>(Paint::kBad), COLOR_RED, -1);
    }
  }
  Screen(const Screen&) = delete;
  Screen& operator=(const Screen&) = delete;
  ~Screen() { endwin(); }

  void show(const std::vector<ScreenRow>& rows) {
    erase();
    int number = 0;
    for (const ScreenRow& row : rows) {
      attrset(static_cast<int>(attributes_of(row.paint)));
      move(number++, 0);
      clrtoeol();  // The row before may have run over.
      addstr(row.text.c_str());
    }
    attrset(A_NORMAL);
    refresh();
  }
};

std::vector<ScreenRow> rows_of(const std::string& text,
                               const std::function<Paint(const std::string&)>& paint) {
  std::vector<ScreenRow> rows;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string line(take_until(rest, '\n'));
    for (std::string& row : wrapped(line, COLS)) rows.push_back({std::move(row), paint(line)});
  }
  return rows;
}

// False: leave.
bool key_pressed(int key, const LiveView& view, int page, int& top, bool& help) {
  switch (key) {
    case 'q':
    case 'Q':
      return false;
    case '?':
    case 'h':
      help = !help;
      break;
    case KEY_DOWN:
      ++top;
      break;
    case KEY_UP:
      --top;
      break;
    case KEY_NPAGE:
    case ' ':
      top += page;
      break;
    case KEY_PPAGE:
      top -= page;
      break;
    case KEY_HOME:
      top = 0;
      break;
    default:
      view.key(key);
  }
  return true;
}

}  // namespace

bool has_any(const std::string& line, std::initializer_list<const char*> words) {
  return std::any_of(words.begin(), words.end(),
                     [&](const char* w) { return line.find(w) != std::string::npos; });
}

int run_live(Context& context, Session& session, const LiveView& view, Duration interval) {
  if (const auto first = view.take(); !first) {
    context.console->err(fmt::format("{}: Connection to cluster failed: {}\n", context.name,
                                     printable(first.error().message)));
    return exit_code(first.error().code);
  }
  std::setlocale(LC_CTYPE, "");
  if (newterm(nullptr, stdout, stdin) == nullptr) {
    context.console->err(fmt::format("{}: unknown terminal type \"{}\" (TERM): correct it, or use -1\n",
                                     context.name, printable(context.variable("TERM"))));
    return exit_code(Errc::kUnsupported);
  }
  Screen screen;
  std::string trouble;
  int top = 0;
  bool help = false, stale = false;
  WallTime taken = context.now();
  for (;;) {
    const ScreenLayout layout =
        lay_out_screen({rows_of(trouble.empty() ? "" : "NOT CONNECTED: " + printable(trouble) + "\n\n",
                                [](const std::string&) { return Paint::kBad; }),
                        rows_of(view.draw(COLS), view.paint),
                        rows_of(help ? view.help : "", [](const std::string&) { return Paint::kPlain; })},
                       top, LINES);
    top = layout.top;
    screen.show(layout.rows);
    for (bool redraw = false; !redraw;) {
      for (int key = getch(); key != ERR; key = getch()) {
        if (!key_pressed(key, view, layout.page, top, help)) return 0;
        redraw = true;
      }
      if (redraw) break;
      const auto changed = session.wait_change(Milliseconds(100));
      if (!changed) {
        stale = true;
        trouble = changed.error().message;
        sleep_for(Milliseconds(500));
      }
      if (stale || (changed && *changed) || context.now() - taken >= interval) {
        const auto next = view.take();
        trouble = next ? "" : next.error().message;
        stale = !next;
        taken = context.now();
        redraw = true;
      }
    }
  }
}

}  // namespace systole::cli
