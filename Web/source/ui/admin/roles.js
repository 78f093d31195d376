import { phrases } from "../../phrases.js"

/** The names of the roles in a workspace, from the fewest rights to the most. */
export const roles = {
  guest: phrases.guest,
  member: phrases.member,
  moderator: phrases.moderator,
  admin: phrases.admin,
}
