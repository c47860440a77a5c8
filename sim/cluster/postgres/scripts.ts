/** What the product's scripts do in the container of a simulated server. */
import { swarmError } from '../../../lib/errors.js';
import {
  buildAdmitRoleScript,
  buildRemoveRoleScript,
  EXIT_NOT_READY,
  LOCATE_DATA_SCRIPT,
  QUERY_SCRIPT,
} from '../../../manager/data/backups/postgres/scripts.js';
import {
  EXAMINE_OFFLINE_SCRIPT,
  QUERY_WITH_WATCHDOG_SCRIPT,
  PROMOTE_SCRIPT,
  RELEASE_OFFLINE_SCRIPT,
} from '../../../manager/data/standby/postgres/scripts.js';
import { parseRule } from '../../../manager/data/standby/postgres/statements.js';
import type { NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { REFUSED_EXIT_CODE } from '../../../model/volume/calls/standby.js';
import { RECEIVER_ROLE } from '../../../model/volume/methods/postgres.js';
import { STANDBY_ROLE } from '../../../model/volume/standby.js';
import type { Host } from '../host/host.js';
import { dataOf, type Primary, type Program, type Standby } from './programs.js';
import type { Servers } from './servers.js';
import { PORT, psql } from './statements.js';

type Exit = NodeCallResult<'archive-command'>;

const SESSIONS = [
  QUERY_SCRIPT,
  QUERY_WITH_WATCHDOG_SCRIPT,
  ...[RECEIVER_ROLE, STANDBY_ROLE].flatMap((role) => [buildAdmitRoleScript(role), buildRemoveRoleScript(role)]),
];

const done = (output = ''): Exit => ({ code: 0, output });

export function programIn(servers: Servers, host: Host, id: string): Program {
  const program = servers.find(host, id);
  if (!program) throw swarmError('CONTAINER_NOT_FOUND', { id });
  return program;
}

/** Throws for a script that the model does not know. */
export function runScript(servers: Servers, host: Host, request: NodeCallRequest<'archive-command'>): Exit {
  const [, , script = '', , ...args] = request.command;
  if (script === LOCATE_DATA_SCRIPT) return { code: 1, output: 'the model has base backups only with an archive' };
  const program = programIn(servers, host, request.containerId);
  if (program.role === 'standby' && script === PROMOTE_SCRIPT) return promote(servers, program, args);
  if (program.role === 'primary') {
    if (SESSIONS.includes(script)) return query(servers, program, request.input);
    if (script === EXAMINE_OFFLINE_SCRIPT) return examineOffline(servers, program);
    if (script === RELEASE_OFFLINE_SCRIPT) return releaseOffline(servers, program, args);
  }
  throw new Error(`the model of PostgreSQL does not know this script for a ${program.role}: ${script}`);
}

function query(servers: Servers, primary: Primary, input: string): Exit {
  if (dataOf(primary).isStandby) return { code: EXIT_NOT_READY, output: 'PostgreSQL is in recovery, or is a standby' };
  if (!servers.hasFreeConnection(primary))
    return { code: EXIT_NOT_READY, output: 'FATAL: sorry, too many clients already' };
  return done(psql(servers, primary, input));
}

function examineOffline(servers: Servers, primary: Primary): Exit {
  const { setting, isStandby } = dataOf(primary);
  if (isStandby || servers.sessionsOf(primary, 'standby').length > 0) return { code: 1, output: '' };
  return done(`${PORT}|${setting && `${setting}|`}`);
}

function releaseOffline(servers: Servers, primary: Primary, [token]: string[]): Exit {
  if (parseRule(dataOf(primary).setting)?.token === token) servers.change(primary, { setting: '' });
  return done();
}

function promote(servers: Servers, standby: Standby, [id, clone]: string[]): Exit {
  const data = standby.copy.database;
  if (!data || standby.id !== id || data.clone !== clone) return { code: REFUSED_EXIT_CODE, output: '' };
  if (data.isStandby) servers.change(standby, servers.promoted(data));
  standby.session = undefined;
  standby.isPromoted = true;
  return done();
}
