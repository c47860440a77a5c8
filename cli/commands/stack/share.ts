/** `swarm stack share` and `swarm stack unshare`: what the role `deploy` may use in a stack, beyond its own objects. */
import { describeShare, normalizeShare } from '../../../model/access/shares.js';
import { encodeConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import { validateStackName } from '../../../model/stack/name.js';
import type { App } from '../../app.js';
import type { ExitCode } from '../../exit-codes.js';
import { waitForCommit } from '../../follow/await-commit.js';
import { toRawOutput } from '../../render/escape.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { addAcceptOption, runWithConsentPrompts } from '../consent.js';
import { getListFormat, type AddCommand, type ListOptions } from '../shared.js';

type Flags = ListOptions & ConsentOptions & { detach?: boolean };

const COLUMNS: ListColumn<{ stack: string; share: string }>[] = [
  { key: 'Stack', header: 'STACK', value: ({ stack }) => stack },
  { key: 'Share', header: 'SHARE', value: ({ share }) => share },
  { key: 'Access', header: 'ACCESS', value: ({ share }) => describeShare(share).access },
];

export const addStackShare: AddCommand = (command, app) => {
  addAcceptOption(command)
    .argument('[stack]', 'name of the stack (default: list the shares of all stacks)')
    .argument('[kind:name...]', 'what the stack may use (default: list its shares)')
    .option('-d, --detach', 'Do not wait for the deploy of a commit that has lacked these shares')
    .option('--format <format>', 'Format the list: "table", "json", or a Go template')
    .addHelpText(
      'after',
      `
A share holds for all who change the stack with the role deploy, and for the commits of its branch.
A refused deploy prints this command with all that it lacks. A refused commit is then tried again.

  path:/srv/media       a folder or file of the hosts, with all below it
  path:/srv/media:ro    the same, for reading only
  device:/dev/dri       a device, or all devices in a folder. device:gpu allows GPUs
  capability:NET_ADMIN  a capability, for cap_add
  network:host          the network of the hosts
  network:NAME, secret:NAME, config:NAME, volume:NAME   an object of others
  port:53, host:NAME, target:NAME   a published port, the host of a route, a backup target

Examples:
  swarm stack share media path:/srv/media:ro path:/srv/apps/jellyfin device:/dev/dri
  swarm stack share media`,
    )
    .action(
      app.action<Flags>(([stack, ...shares], flags) =>
        stack !== undefined && shares.length > 0 ? share(app, stack, shares, flags) : list(app, stack, flags),
      ),
    );
};

export const addStackUnshare: AddCommand = (command, app) => {
  command
    .argument('<stack>')
    .argument('<kind:name...>', 'as "swarm stack share" lists them')
    .addHelpText('after', '\nFirst deploy the stack without them, or remove the services that use them.')
    .action(
      app.action(async ([stack = '', ...shares]) => {
        const remove = shares.map(normalizeShare);
        await app.cluster.shareWithStack({ stack: validateStackName(stack), add: [], remove, accepted: null });
        app.io.out(`Stack ${stack} may no longer use ${remove.join(', ')}\n`);
      }),
    );
};

async function share(app: App, stack: string, shares: string[], flags: Flags): Promise<ExitCode | void> {
  const request = { stack: validateStackName(stack), add: shares.map(normalizeShare), remove: [] };
  const { retried } = await runWithConsentPrompts(app, flags, (consent) =>
    app.cluster.shareWithStack({ ...request, accepted: encodeConsent(consent).accepted ?? null }),
  );
  app.io.out(`Stack ${stack} may use ${request.add.join(', ')}\n`);
  if (!retried) return undefined;
  if (retried.pause) return void app.io.err(`Its commit waits for "swarm stack follow ${stack} --resume"\n`);
  return flags.detach ? undefined : waitForCommit(app, retried);
}

async function list(app: App, only: string | undefined, flags: Flags): Promise<void> {
  if (only !== undefined) validateStackName(only);
  const rows = (await app.cluster.getCluster({})).shares
    .filter(({ stack }) => only === undefined || stack === only)
    .flatMap(({ stack, items }) => items.map((item) => ({ stack, share: item })));
  app.io.out(toRawOutput(renderList(rows, COLUMNS, getListFormat(flags))));
}
