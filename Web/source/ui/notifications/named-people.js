// @ts-check

import { channels } from "../../state/channel.js"
import { peopleIn } from "../../state/people.js"

/** @import { Notification } from "../../../types/api.js" */

/**
 * The people whose names an entry's row or alert shows. A group's title consists of the names of its members.
 * @param {Notification} entry
 * @returns {string[]}
 */
export const namedPeople = ({ actor_id, channel_id, message }) =>
  [actor_id, ...peopleIn(message), ...channels.get(channel_id)?.others ?? []].filter(Boolean)
