import { get, post, setCsrfToken } from "./client";

export interface Session {
  user: string;
  csrf: string;
}

function adopt(session: Session): Session {
  setCsrfToken(session.csrf);
  return session;
}

export const resumeSession = () => get<Session>("session").then(adopt);
export const logIn = (user: string, password: string) => post<Session>("login", { user, password }).then(adopt);
export const logOut = () => post<object>("logout", {});
