/** All kinds of action. The compiler demands an entry for each. */
import type { Action } from '../../protocol/actions.js';
import { channelKinds } from './channels.js';
import type { Kinds } from './kind.js';
import { nodeKinds } from './nodes.js';
import { promotionKinds } from './promotions.js';
import { rollbackKinds } from './rollbacks.js';
import { serviceKinds } from './services.js';
import { signInKinds } from './sign-ins.js';
import { silenceKinds } from './silences.js';
import { volumeKinds } from './volumes.js';

export const KINDS: Kinds<Action['kind']> = {
  ...serviceKinds,
  ...rollbackKinds,
  ...promotionKinds,
  ...nodeKinds,
  ...volumeKinds,
  ...silenceKinds,
  ...channelKinds,
  ...signInKinds,
};
