import { mergeTables } from '../merge-tables.js';
import { accessErrors } from './access.js';
import { agentErrors } from './agent.js';
import { apiErrors } from './api.js';
import { backupRunErrors } from './backup-runs.js';
import { caErrors } from './ca.js';
import { channelErrors } from './channels.js';
import { cliErrors } from './cli.js';
import { controlErrors } from './control.js';
import { dnsErrors } from './dns.js';
import { engineErrors } from './engine.js';
import { followErrors } from './follow.js';
import { freezeErrors } from './freeze.js';
import { generalErrors } from './general.js';
import { hostErrors } from './hosts.js';
import { logSearchErrors } from './log-keeping.js';
import { memberErrors } from './members.js';
import { moveErrors } from './moves.js';
import { networkErrors } from './network.js';
import { nodeErrors } from './node.js';
import { webUiErrors } from './web-ui.js';
import { projectFileErrors } from './project-files.js';
import { questionErrors } from './questions.js';
import { raftErrors } from './raft.js';
import { releaseErrors } from './releases.js';
import { remoteErrors } from './remote.js';
import { resticErrors } from './restic.js';
import { routeErrors } from './routes.js';
import type { ErrorDefinition } from './row.js';
import { sessionErrors } from './sessions.js';
import { volumeErrors } from './volumes.js';

/**
 * Every error that a caller may get, merged from one table for each area. `npm run docs` writes
 * docs/reference/errors.md from it.
 *
 * The less obvious areas are: release (deploys of stacks), member (a node's membership in the cluster), channel
 * (destinations of alerts), session (an agent's connection to a manager), move (moving a volume to another node),
 * project file (local files that a deploy uploads), remote (access over ssh) and host (installing swarm-ts).
 */
export const errorTable = mergeTables(
  generalErrors,
  raftErrors,
  controlErrors,
  releaseErrors,
  questionErrors,
  followErrors,
  routeErrors,
  dnsErrors,
  accessErrors,
  webUiErrors,
  memberErrors,
  caErrors,
  channelErrors,
  sessionErrors,
  nodeErrors,
  agentErrors,
  logSearchErrors,
  networkErrors,
  engineErrors,
  backupRunErrors,
  apiErrors,
  resticErrors,
  freezeErrors,
  moveErrors,
  volumeErrors,
  projectFileErrors,
  cliErrors,
  remoteErrors,
  hostErrors,
) satisfies Record<string, ErrorDefinition>;
