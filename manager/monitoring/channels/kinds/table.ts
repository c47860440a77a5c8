import type { ChannelDriver, AlertChannelSpec } from '../types.js';
import { alertmanager } from './alertmanager.js';
import { deadman } from './deadman.js';
import { discord } from './discord.js';
import { email } from './email.js';
import { ntfy } from './ntfy.js';
import { slack } from './slack.js';
import { telegram } from './telegram.js';
import { webhook } from './webhook.js';

/** The implementation of each kind of alert channel. `deadman` pings a dead man's switch. */
export const CHANNEL_KINDS: Readonly<Record<AlertChannelSpec['kind'], ChannelDriver>> = {
  ntfy,
  slack,
  discord,
  telegram,
  email,
  alertmanager,
  deadman,
  webhook,
};
