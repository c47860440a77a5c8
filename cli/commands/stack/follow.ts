/** `swarm stack follow`: makes a stack follow a git branch, shows how far it is, and pauses, resumes or ends that. */
import { Option } from 'commander';
import { fetchFollowLog, fetchStackFollows } from '../../../client/stack/follows.js';
import { swarmError } from '../../../lib/errors.js';
import { describeFollowSource, describeFollowState, getFollowDetails } from '../../../model/follow/state.js';
import { validateStackName } from '../../../model/stack/name.js';
import type { ControlStackFollowRequest } from '../../../proto/gen/swarm/v1/ControlStackFollowRequest.js';
import type { StackFollow } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import type { ExitCode } from '../../exit-codes.js';
import { addResultFormat } from '../../flags/scripting.js';
import { waitForCommit } from '../../follow/await-commit.js';
import { addSettingOptions, buildFollowRequest, hasSettings, type FollowSettingFlags } from '../../follow/settings.js';
import { renderFollow, renderFollowList, renderFollowSetup, toFollowJson } from '../../render/follow.js';
import type { AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';

interface Flags extends FollowSettingFlags {
  now?: boolean;
  pull?: boolean;
  pause?: boolean;
  resume?: boolean;
  approve?: string;
  stop?: boolean;
  log?: boolean;
  detach?: boolean;
  dryRun?: boolean;
}

const ACTIONS = [
  ['now', '--now', 'Check the branch now, and deploy its newest commit even if that has had its try'],
  ['pull', '--pull', 'Deploy the newest commit again, with newer images and base images'],
  ['pause', '--pause', 'Deploy no commits until --resume'],
  ['resume', '--resume', 'Follow the branch again. This undoes what was changed by hand'],
  ['approve', '--approve <commit>', 'Consent to the question for which this commit waits'],
  ['stop', '--stop', 'Stop following, and delete the credentials. The stack keeps running'],
  ['log', '--log', 'Print the log of the last commit, or of the failed fetch'],
] as const;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', 'name of the stack (default: list all stacks that follow a branch)')
    .argument('[url]', 'the repository, such as git@example.com:acme/shop.git or https://example.com/acme/shop.git');
  addSettingOptions(command);
  for (const [name, flags, help] of ACTIONS)
    command.addOption(
      new Option(flags, help).conflicts(['dryRun', ...ACTIONS.flatMap(([other]) => (other === name ? [] : other))]),
    );
  addResultFormat(command, app)
    .option('-d, --detach', 'Do not wait for the deploy')
    .option('--dry-run', 'Check the settings and show them, and store nothing')
    .addHelpText(
      'after',
      `
The leader polls the branch, and deploys each new commit as "swarm stack deploy --build --prune"
would. A failed release is rolled back, unless the new image may have converted a store of its own.
Only the newest commit counts. A rollback, restore or edit by hand pauses the following, and so
does a stop until its start.

With a token that may write commit statuses, GitHub, GitLab, Gitea and Forgejo show the result of
each commit. While the command waits for a commit, it prints the log of its build.

With a URL, the flags replace all settings. Without one, they change only their own setting.
With only a stack, the command shows the state, and the deploy key.

Examples:
  swarm stack follow shop git@example.com:acme/shop.git
  swarm stack follow shop https://example.com/acme/all.git --token-file token --folder shop
  swarm stack follow shop --branch release --build-node worker1
  swarm stack follow shop --now
  swarm stack follow shop --resume`,
    )
    .action(app.action<Flags>(([stack, url], flags) => run(app, stack, url, flags)));
};

async function run(
  app: App,
  operand: string | undefined,
  url: string | undefined,
  flags: Flags,
): Promise<ExitCode | void> {
  const action = ACTIONS.find(([name]) => flags[name] !== undefined)?.[0];
  const changesSettings = url !== undefined || hasSettings(flags);
  if (action && changesSettings)
    throw swarmError('USAGE', { why: `--${action} cannot be combined with a URL or settings: run two commands` });
  if (operand === undefined && !action && !changesSettings) return list(app);
  if (operand === undefined || /[:/]/.test(operand))
    throw swarmError('USAGE', {
      why: 'name the stack first, as in "swarm stack follow shop git@example.com:acme/shop.git"',
    });
  const stack = validateStackName(operand);
  const [stored] = (await app.cluster.listStackFollows({ stack })).follows;
  app.result.add({ stack });
  if (url !== undefined || (stored && changesSettings)) return configure(app, { stack, url, stored }, flags);
  if (!stored) throw swarmError('STACK_NOT_FOLLOWING', { stack });
  app.result.add({ follow: toFollowJson(stored) });
  switch (action) {
    case undefined:
      return void app.io.out(renderFollow(stored, app.io.clock.now()));
    case 'log':
      return printLog(app, stored);
    case 'stop':
      return stop(app, stored);
    default:
      return control(app, { stack, action: action === 'now' ? 'check' : action, commit: flags.approve ?? '' }, flags);
  }
}

async function list(app: App): Promise<void> {
  const follows = await fetchStackFollows(createClusterContext(app));
  app.result.add({ follows: follows.map(toFollowJson) });
  app.io.out(renderFollowList(follows));
}

/** Does not wait after it has printed a new deploy key, which the repository cannot know yet. */
async function configure(
  app: App,
  target: { stack: string; url: string | undefined; stored: StackFollow | undefined },
  flags: Flags,
): Promise<ExitCode | void> {
  const { stack, stored } = target;
  const request = await buildFollowRequest(app.io, target, flags);
  const follow = await app.cluster.followStack({ ...request, dry_run: flags.dryRun === true });
  app.result.add({ follow: toFollowJson(follow) });
  if (flags.dryRun) {
    app.result.add({ status: 'planned' });
    app.io.out(renderFollow(follow, app.io.clock.now()));
    return void app.io.err('Nothing was stored.\n');
  }
  app.io.out(renderFollowSetup(follow, stored));
  if (follow.pause)
    return app.warn([createWarning('following_stays_paused', swarmError('FOLLOW_PAUSED', { stack }).message)]);
  if (flags.detach || (follow.deploy_key !== '' && follow.deploy_key !== stored?.deploy_key))
    return app.result.add({ status: 'running' });
  return waitForCommit(app, follow);
}

async function control(app: App, request: ControlStackFollowRequest, { detach }: Flags): Promise<ExitCode | void> {
  const follow = await app.cluster.controlStackFollow(request);
  app.result.add({ follow: toFollowJson(follow) });
  if (request.action === 'pause') return void app.io.out(`Stack ${follow.id}: ${describeFollowState(follow)}\n`);
  if (request.action === 'resume') app.io.out(`Stack ${follow.id} follows ${describeFollowSource(follow)} again\n`);
  return detach ? app.result.add({ status: 'running' }) : waitForCommit(app, follow);
}

async function stop(app: App, follow: StackFollow): Promise<void> {
  await app.cluster.unfollowStack({ stack: follow.id });
  app.result.add({ follow: null });
  app.io.out(`Stack ${follow.id} no longer follows ${describeFollowSource(follow)}\n`);
  if (follow.deploy_key !== '') app.io.err('Its deploy key is deleted here. Remove it from the repository too.\n');
}

async function printLog(app: App, follow: StackFollow): Promise<void> {
  const { io } = app;
  const log = await fetchFollowLog(createClusterContext(app), follow);
  const text = log.trimEnd() || getFollowDetails(follow).message;
  if (text === '') io.err(`There is no log: ${describeFollowState(follow)}\n`);
  else io.out(`${text}\n`);
}
