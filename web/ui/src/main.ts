import { resumeSession } from "./api/client";
import { Console } from "./app/console";
import { askForLogin } from "./app/login";
import { restoreTheme } from "./app/theme";

restoreTheme();
void resumeSession()
  .catch(() => askForLogin())
  .then((session) => new Console(session.user).start());
