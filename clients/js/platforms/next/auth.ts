import { cookies } from "next/headers";

/** Stands in for Auth.js in the manual's token route. The tests name the user in a cookie. */
export async function auth() {
  return { user: { id: (await cookies()).get("user")?.value } };
}
