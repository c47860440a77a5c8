/** `swarm stack export`: writes the stored files of a revision into a folder, or prints its edit as a patch. */
import { resolve } from 'node:path';
import { Option } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isInsideCheckout } from '../../../model/stack/definition.js';
import { findPatchStart } from '../../../model/stack/patch-start.js';
import { createStackPatch, listFileEdits, type EarlierPatches } from '../../../model/stack/patch.js';
import { fetchRequiredRevisions, fetchStackHistory, getRevisionByNumber } from '../../../client/history.js';
import { fetchStoredFiles, type StoredStackFiles } from '../../../client/stack/stored-files.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { addResultFormat } from '../../flags/scripting.js';
import { writeNewFiles } from '../../project/write-files.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { planExport } from './export-layout.js';
import { fileExists, requireStackServices } from './load.js';
import { PROJECT_STACK_HELP, resolveStackName } from './project-name.js';
import { parseRevision, withStackExistenceCheck } from './revisions.js';
import { createWarning } from '../../../model/warnings/warning.js';

interface ExportFlags {
  output?: string;
  patch?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK_HELP)
    .argument('[revision]', 'number of a revision (default: the present version)')
    .option('-o, --output <folder>', 'Folder to write the files into')
    .addOption(
      new Option('--patch', 'Print what edits in the web UI have changed, for "git apply"').conflicts('output'),
    );
  addResultFormat(command, app).addHelpText(
    'after',
    `
Writes the Compose files, env files, configs and small mounted text files, and the variables that
the deploy has used. Secrets and sealed variables are not stored with them. No existing file is
replaced, and nothing is written outside the folder.

The patch has the edits since the last deploy from a checkout. Run this in the folder of the stack
file, where the patch leaves out what that folder has already.

Examples:
  swarm stack export -o shop-7 shop 7
  swarm stack export --patch shop | git apply`,
  );
  command.action(
    app.action<ExportFlags>(async ([operand, number], { output, patch }) => {
      if (output === undefined && !patch) throw swarmError('USAGE', { why: 'add --output FOLDER, or --patch' });
      const stack = resolveStackName(app.io, operand);
      const revision = number === undefined ? 0 : parseRevision(number);
      const what = `${revision === 0 ? '' : `revision ${revision} of `}stack ${stack}`;
      const stored = await fetchStoredFiles(createClusterContext(app), stack, { revision });
      if (!stored) {
        await checkRevisionExists(app, stack, revision);
        throw swarmError('FILES_NOT_STORED', { what, stack: shellQuote(stack) });
      }
      app.result.add({ stack, revision: revision || null });
      if (output === undefined) printPatch(app, stored, what, await fetchEarlierPatches(app, stored, revision));
      else writeFolder(app, stored, output);
    }),
  );
};

async function checkRevisionExists(app: App, stack: string, revision: number): Promise<void> {
  if (revision === 0) return void (await requireStackServices(app, stack));
  const revisions = fetchRequiredRevisions(createClusterContext(app), stack);
  getRevisionByNumber(await withStackExistenceCheck(app, stack, revisions), stack, revision);
}

/** Each edit since the last deploy from a checkout may have reached this folder. Returns undefined in another folder. */
async function fetchEarlierPatches(
  app: App,
  { definition: { stack, files } }: StoredStackFiles,
  revision: number,
): Promise<EarlierPatches | undefined> {
  const { io } = app;
  const isFile = (path: string): boolean => isInsideCheckout(path) && fileExists(io, path) && !io.isFolder(path);
  if (!files.compose_files.some(isFile)) return undefined;
  const context = createClusterContext(app);
  const { revisions } = await fetchStackHistory(context, stack, { withServices: false });
  const deploys = revisions.filter(({ cause, number }) => cause === 'deployed' && number <= (revision || Infinity));
  const edits = deploys.slice(deploys.findLastIndex(({ sources }) => !sources?.is_from_web_ui) + 1);
  const stored = await Promise.all(edits.map(({ number }) => fetchStoredFiles(context, stack, { revision: number })));
  return {
    edits: stored.flatMap((earlier) => (earlier?.edit ? listFileEdits(earlier.edit, earlier.content) : [])),
    findStart(file, versions) {
      const local = isFile(file.path) ? Buffer.from(io.readBytes(file.path, limits.page_upload_bytes_max)) : undefined;
      return findPatchStart(file, versions, local);
    },
  };
}

function printPatch(app: App, { edit, content }: StoredStackFiles, what: string, earlier?: EarlierPatches): void {
  if (!edit) throw swarmError('EDIT_NOT_RECORDED', { what });
  const { text, warnings, edits } = createStackPatch(edit, content, earlier);
  app.warn(warnings.map((text) => createWarning('patch_incomplete', text)));
  app.result.add({ patch: text });
  if (app.result.isJsonRequested) return;
  if (text === '' && edits.length > 0) app.io.err(`This folder has the edits of ${what} already\n`);
  else if (text === '' && warnings.length === 0) app.io.err(`The files of ${what} have no edit from the web UI\n`);
  app.io.out(app.io.isOnTerminal ? text : toRawOutput(text));
}

function writeFolder(app: App, stored: StoredStackFiles, folder: string): void {
  const { files, warnings } = planExport(stored);
  writeNewFiles(resolve(app.io.cwd, folder), files);
  const paths = files.map(({ path }) => path);
  app.result.add({ files: paths });
  app.io.out(joinLines([`Wrote ${formatCount(paths.length, 'file')} into ${folder}: ${formatShortList(paths, 10)}`]));
  app.warn(warnings.map((text) => createWarning('export_incomplete', text)));
}
