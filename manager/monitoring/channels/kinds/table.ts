import type { ChannelKind, ChannelSpec } from '../types.js';
import { alertmanager } from './alertmanager.js';
import { deadman } from './deadman.js';
import { discord } from './discord.js';
import { email } from './email.js';
import { ntfy } from './ntfy.js';
import { slack } from './slack.js';
import { telegram } from './telegram.js';
import { webhook } from './webhook.js';

export const KINDS: Readonly<Record<ChannelSpec['kind'], ChannelKind>> = {
  ntfy,
  slack,
  discord,
  telegram,
  email,
  alertmanager,
  deadman,
  webhook,
};
