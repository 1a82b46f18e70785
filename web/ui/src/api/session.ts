import { adoptSession, post, type Session } from "./client";

export const logIn = (user: string, password: string) => post<Session>("login", { user, password }).then(adoptSession);
export const logOut = () => post<object>("logout", {});
