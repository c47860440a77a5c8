/** All calls of the page. The compiler demands a row with a role for each, in web/server/calls.ts. */
import type { NodeCalls } from './nodes.js';
import type { TaskCalls } from './tasks.js';
import type { ActionCalls } from './actions.js';
import type { AlertCalls } from './alerts.js';
import type { PictureCalls } from './picture.js';
import type { TimelineCalls } from './timeline.js';

// prettier-ignore
export type Calls =
  & NodeCalls
  & TaskCalls
  & TimelineCalls
  & ActionCalls
  & AlertCalls
  & PictureCalls;

export type CallName = keyof Calls;
export type RequestOf<Name extends CallName> = Calls[Name]['request'];
export type ItemOf<Name extends CallName> = Calls[Name]['item'];
export type InputOf<Name extends CallName> = Calls[Name]['input'];
