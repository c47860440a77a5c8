import type { Millis } from '../../../lib/clock.js';
import type { ClusterCall, ClusterMethods } from '../../../model/cluster-api.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import type { Question } from '../../../model/questions/question.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';

/** What a rule may read. It changes nothing. */
export interface QuestionContext {
  view: StoreView;
  now: Millis;
  /** The managers' own API, without the restrictions of the caller's role. */
  cluster: ClusterMethods;
  call: ClusterCall;
  callNode: CallNode;
  /** Set if the user has a role such as `deploy`, and so may not learn the paths of hosts, or others' values. */
  holder?: GrantHolder | undefined;
}

export type QuestionRule = (proposal: ChangeProposal, context: QuestionContext) => Question[] | Promise<Question[]>;
