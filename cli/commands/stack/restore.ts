/**
 * `swarm stack restore`: restores a stack from a backup set. The set is read from a backup target, by default the one
 * that the key `x-backup` of the stack file names, or else any with a recovery key. The managers refuse a restore after
 * which services would run on older data, or without a part of their data. `runWithConsentPrompts` then asks the user
 * to allow that (`ConsentOptions`), and repeats the request.
 */
import { Option } from 'commander';
import { must } from '../../../lib/assert.js';
import { formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { validateStackName } from '../../../model/stack/name.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import { encodeConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { parseTimeFlag, TIMES_HELP } from '../../flags/period.js';
import { createYesOption } from '../../flags/scripting.js';
import { renderRestorePlan } from '../../render/stack-backups.js';
import { RESTIC_CALL_OPTIONS } from '../backup-target/options.js';
import { announceDowntimes } from '../downtime.js';
import { addConsentOptions, runWithConsentPrompts } from '../consent.js';
import { confirm } from '../../confirm.js';
import type { AddCommand } from '../shared.js';
import { addFollowOptions, type FollowFlags } from '../volume/follow.js';
import { RESTORE_GAPS_HELP } from '../volume/restore-gaps.js';
import { followStackOperation } from './follow-operation.js';
import { createWarning } from '../../../model/warnings/warning.js';

interface Options extends FollowFlags, ConsentOptions {
  set?: string;
  at?: string;
  cluster?: string;
  target?: string;
  as?: string;
  into?: string;
  volume?: string[];
  allowEgress?: boolean;
  allowPartial?: boolean;
  test?: boolean;
  dropConstraints?: boolean;
  yes?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command, app)
    .argument('<stack>')
    .option('--set <id>', 'The backup set, as "swarm stack backups" lists it (default: the last good one)')
    .addOption(new Option('--at <time>', 'The last good set up to this time').conflicts('set'))
    .option('--cluster <id>', 'The cluster that has made it, if several have sets of this stack')
    .option('--target <target>', 'The target that has it (default: that of the stack, or else all)')
    .option('--as <name>', 'Restore a copy without routes, published ports, schedules, backups and egress')
    .addOption(new Option('--test', 'Restore such a copy, wait until it is healthy, and remove it').conflicts('as'))
    .addOption(
      new Option(
        '--into <stack>',
        'Give only the data to another running stack, which keeps its services and settings',
      ).conflicts(['as', 'test']),
    )
    .option(
      '--volume <name>',
      'With --into: only this volume or host folder. May be repeated',
      (name: string, names: string[] = []) => [...names, name],
    )
    .option('--allow-egress', 'Let the copy open connections to the outside, such as to send mail')
    .option('--allow-partial', 'Restore a set that lacks data. A volume gets its last earlier backup, if it has one')
    .option('--drop-constraints', 'Drop the placement constraints that no node meets')
    .addOption(createYesOption('Do not ask before replacing services and data'));
  addConsentOptions(command)
    .addHelpText(
      'after',
      `
Brings back the services, volumes, host folders, secrets, configs, project files and built images of a backup set.
A new cluster needs only the target, with its password and recovery key. Do not deploy the stack first.
A running stack stops only when all data is staged. The data that it had is set aside, and never deleted.
${RESTORE_GAPS_HELP}

${TIMES_HELP}

Examples:
  swarm stack restore shop
  swarm stack restore --at "1 hour ago" shop
  swarm stack restore --at "yesterday 14:05" --dry-run shop
  swarm stack restore --as copy shop
  swarm stack restore --into staging --volume uploads shop`,
    )
    .action(app.action<Options>(([stack = ''], options) => restoreStack(app, stack, options)));
};

export function restoreStack(app: App, stack: string, options: Options): Promise<ExitCode> {
  const request = buildRestoreRequest(app, stack, options);
  return runWithConsentPrompts(app, options, (consent) =>
    restore(app, { ...request, ...encodeConsent(consent) }, options),
  );
}

function buildRestoreRequest({ io }: App, stack: string, options: Options): RestoreStackRequest {
  const {
    set: backupSetId = '',
    cluster = '',
    target = '',
    at,
    as = options.into,
    test = false,
    yes: replace = false,
  } = options;
  if (options.volume && options.into === undefined)
    throw swarmError('USAGE', {
      why: '--volume needs --into. For one volume of this stack, use "swarm volume restore"',
    });
  // Rejects empty values: an unset shell variable in a script must not select the default, such as the latest backup
  // set.
  for (const flag of ['set', 'cluster', 'at', 'as', 'into'] as const)
    if (options[flag]?.trim() === '') throw swarmError('USAGE', { why: `--${flag} is empty` });
  return {
    ...{ target, test, replace },
    stack: validateStackName(stack),
    set: backupSetId.trim(),
    cluster_id: cluster.trim(),
    at: at === undefined ? '' : formatRfc3339(parseTimeFlag(io, '--at', at, io.clock.now())),
    copy_name: as === undefined ? '' : validateStackName(as),
    ...(options.into !== undefined && { data_only: { volumes: options.volume ?? [] } }),
    allow_egress: options.allowEgress ?? false,
    ...(options.allowPartial && { allow_partial: true }),
    drop_constraints: options.dropConstraints ?? false,
    dry_run: options.dryRun ?? false,
  };
}

async function restore(app: App, request: RestoreStackRequest, flags: FollowFlags): Promise<ExitCode> {
  const { io } = app;
  const callOptions = { ...RESTIC_CALL_OPTIONS, checkCommand: 'swarm stack backups' };
  /**
   * The managers return a plan, and start the restore at once unless this is a dry run, or the user must first confirm
   * that data is replaced. In these cases `operation_id` is "". The plan's `downtimes` are the services that the
   * restore will stop.
   */
  const plan = await app.cluster.restoreStack(request, callOptions);
  const isDataOnly = Boolean(request.data_only);
  const backupSet = must(plan.set, 'the set of a plan');
  if (!flags.quiet || plan.operation_id === '')
    io.out(renderRestorePlan(plan, backupSet, io.clock.now(), { isDataOnly }));
  app.warn(plan.warnings.map((text) => createWarning('restore_plan_report', text)));
  if (!request.test) announceDowntimes(app, plan.downtimes);
  const { stack, steps: operations, replaces } = plan;
  app.result.add({
    stack,
    set: backupSet.id,
    time: backupSet.time,
    operations,
    replaces,
    ...(request.dry_run && { status: 'planned' }),
  });
  if (request.dry_run) return exitCodes.done;
  if (plan.operation_id !== '') return followStackOperation(app, plan.stack, plan.operation_id, flags);
  if (
    !(await confirm(
      app,
      `This replaces ${isDataOnly ? 'that data' : 'the services and the data'} of ${plan.stack}. Continue?`,
    ))
  )
    throw swarmError('RESTORE_UNCONFIRMED', {});
  // Pin the set that the user confirmed, since a newer set may have been created in the meantime.
  const confirmedRequest = {
    ...request,
    set: backupSet.id,
    cluster_id: backupSet.cluster_id,
    target: backupSet.target,
    at: '',
    replace: true,
  };
  return followStackOperation(
    app,
    plan.stack,
    (await app.cluster.restoreStack(confirmedRequest, callOptions)).operation_id,
    flags,
  );
}
