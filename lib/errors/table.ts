import { merged } from '../merged.js';
import { access } from './access.js';
import { agent } from './agent.js';
import { api } from './api.js';
import { backupRuns } from './backup-runs.js';
import { ca } from './ca.js';
import { channels } from './channels.js';
import { cli } from './cli.js';
import { control } from './control.js';
import { dns } from './dns.js';
import { engine } from './engine.js';
import { general } from './general.js';
import { hosts } from './hosts.js';
import { logKeeping } from './log-keeping.js';
import { members } from './members.js';
import { moves } from './moves.js';
import { network } from './network.js';
import { node } from './node.js';
import { page } from './page.js';
import { projectFiles } from './project-files.js';
import { raft } from './raft.js';
import { releases } from './releases.js';
import { remote } from './remote.js';
import { restic } from './restic.js';
import { routes } from './routes.js';
import type { Row } from './row.js';
import { sessions } from './sessions.js';
import { volumes } from './volumes.js';

/** Every error that a caller may get. `npm run docs` writes docs/reference/errors.md from it. */
export const errorTable = merged(
  general,
  raft,
  control,
  releases,
  routes,
  dns,
  access,
  page,
  members,
  ca,
  channels,
  sessions,
  node,
  agent,
  logKeeping,
  network,
  engine,
  backupRuns,
  api,
  restic,
  moves,
  volumes,
  projectFiles,
  cli,
  remote,
  hosts,
) satisfies Record<string, Row>;
