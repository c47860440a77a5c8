/**
 * All calls that a browser tab can make to the web UI's server. The compiler requires a handler with a role for each,
 * in web/server/calls.ts.
 */
import type { AccessCalls } from './access.js';
import type { ActionCalls } from './actions.js';
import type { AlertCalls } from './alerts.js';
import type { BackupSetCalls } from './backup-sets.js';
import type { DeployCalls } from './deploy.js';
import type { LogCalls } from './logs.js';
import type { NetworkCalls } from './networks.js';
import type { NodeCalls } from './nodes.js';
import type { PictureCalls } from './picture.js';
import type { RouteCalls } from './routes.js';
import type { ServiceCalls } from './services.js';
import type { StackCalls } from './stacks.js';
import type { TaskCalls } from './tasks.js';
import type { TerminalCalls } from './terminal.js';
import type { TimelineCalls } from './timeline.js';
import type { VolumeCalls } from './volumes.js';

// prettier-ignore
export type Calls =
  & AccessCalls
  & ActionCalls
  & AlertCalls
  & BackupSetCalls
  & DeployCalls
  & LogCalls
  & NetworkCalls
  & NodeCalls
  & PictureCalls
  & RouteCalls
  & ServiceCalls
  & StackCalls
  & TaskCalls
  & TerminalCalls
  & TimelineCalls
  & VolumeCalls;

export type CallName = keyof Calls;
export type RequestOf<Name extends CallName> = Calls[Name]['request'];
export type ItemOf<Name extends CallName> = Calls[Name]['item'];
export type InputOf<Name extends CallName> = Calls[Name]['input'];
