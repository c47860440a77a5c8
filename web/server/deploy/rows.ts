/** Handles the web UI's deploy calls: `swarm stack deploy` with files that the browser has uploaded. */
import * as v from 'valibot';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { maskedValue } from '../../../model/access/passwords.js';
import { deploy } from '../../../stackfiles/deploy/deploy.js';
import { makePlan, type Planned } from '../../../stackfiles/deploy/make-plan.js';
import { linesOf } from '../../../stackfiles/deploy/progress-lines.js';
import { readStoredVariables } from '../../../stackfiles/deploy/variables.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { Plan } from '../../protocol/actions.js';
import type { DeployCalls, Deployment, Upload } from '../../protocol/deploy.js';
import { checkBasis } from '../actions/basis.js';
import { swarm } from '../actions/kind.js';
import { stackPlanOf } from '../actions/stack-plan.js';
import { lasting, type Context } from '../context.js';
import { query, type Rows, type Shape } from '../row.js';
import type { Reading } from './read-upload.js';
import { read } from './reader.js';

const { page_upload_bytes_max: BYTES_MAX, page_upload_files_max: FILES_MAX } = limits;

const path = v.pipe(v.string(), v.nonEmpty(), v.maxLength(limits.page_path_max));
const upload: Shape<Upload> = v.object({
  files: v.pipe(
    v.array(v.object({ path, data: v.string() })),
    v.maxLength(FILES_MAX),
    v.check(
      (files) => files.reduce((sum, { data }) => sum + Buffer.byteLength(data, 'base64'), 0) <= BYTES_MAX,
      `they have more than ${BYTES_MAX} bytes`,
    ),
  ),
  compose: v.pipe(v.array(path), v.nonEmpty(), v.maxLength(FILES_MAX)),
  variables: v.pipe(v.string(), v.maxLength(limits.page_stack_bytes_max)),
  name: v.pipe(v.string(), v.maxLength(512), v.trim()),
});
const deployment = { upload, prune: v.boolean(), rollbackOnFailure: v.boolean() };

export const deployRows: Rows<DeployCalls> = {
  'deploy.check': query('deploy', upload, async (asked, context) => (await readWithStored(asked, context)).checked),
  'deploy.plan': query('deploy', v.object(deployment), async (asked, context) => (await prepare(asked, context)).plan),
  'deploy.run': {
    role: 'deploy',
    request: v.object({ ...deployment, basis: v.string() }),
    async serve(asked, ofTab, channel) {
      const context = lasting(ofTab);
      const { plan, planned } = await prepare(asked, context);
      checkBasis(plan, asked.basis);
      const { revision } = await deploy(context, planned, asked, (progress) => {
        // The user has already seen the warnings of the check in the plan.
        if (progress.type !== 'checked') for (const line of linesOf(progress)) channel.write({ line });
      });
      channel.write({ stored: { stack: planned.plan.stack, revision: revision?.number ?? 0 } });
    },
  },
};

/**
 * Reads the files twice if the stack has stored variables, since the stack's name may be known only after the first
 * read.
 */
async function readWithStored(asked: Upload, context: Context): Promise<Reading> {
  const { clock, call } = context;
  const alone = await read(asked, clock, call.signal);
  const { name } = alone.checked;
  const stored = name === '' ? NO_VARIABLES : await readStoredVariables(context, name);
  return stored.variables.length === 0 ? alone : read({ ...asked, name, stored }, clock, call.signal);
}

async function prepare(asked: Deployment, context: Context): Promise<{ plan: Plan; planned: Planned }> {
  const { checked, ready } = await readWithStored(asked.upload, context);
  const { name: stack, nameProblem, remarks } = checked;
  if (!ready)
    throw new SwarmError(
      'STACK_FILE_INVALID',
      remarks.find(({ severity }) => severity === 'error')?.text ?? nameProblem,
    );
  const warnings: string[] = [];
  const planned = await makePlan(
    context,
    {
      stack,
      wanted: ready.specs,
      localValues: ready.localValues,
      prune: asked.prune,
      resolveImage: 'always',
      credentials: () => Promise.resolve(''),
    },
    (progress) => warnings.push(...linesOf(progress).map(({ text }) => text)),
  );
  const plan = await stackPlanOf(context, planned, commandOf(asked, stack, ready.env));
  return { planned, plan: { ...plan, warnings: [...warnings, ...plan.warnings] } };
}

function commandOf(asked: Deployment, stack: string, env: ReadonlyMap<string, string>): string {
  const flags = [
    ...asked.upload.compose.flatMap((file) => ['-c', file]),
    ...(asked.prune ? ['--prune'] : []),
    ...(asked.rollbackOnFailure ? ['--rollback-on-failure'] : []),
  ];
  const command = swarm('stack', 'deploy', ...flags, stack);
  // Unlike a shell's own assignments, the `env` command accepts any variable name.
  return env.size === 0
    ? command
    : ['env', ...[...env].map(([key, value]) => shellQuote(`${key}=${maskedValue(key, value)}`)), command].join(' ');
}
