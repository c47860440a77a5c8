/**
 * Handles the web UI's deploy calls: `swarm stack deploy` with files that the browser has uploaded. `deploy.check`
 * validates the files, and returns errors and warnings as `remarks`. `deploy.plan` is a dry run. `deploy.run` plans
 * again, and deploys only if the plan's hash (`basis`) equals that of the plan that the user has seen. `deploy.stored`
 * returns the files of the last deploy, for an edit.
 */
import * as v from 'valibot';
import { ignoreSwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { createStackPatch, type FileEdit } from '../../../model/stack/patch.js';
import { fetchStackHistory } from '../../../client/history.js';
import { deploy } from '../../../client/stack/deploy.js';
import { formatDeployProgress } from '../../../client/stack/progress-lines.js';
import { fetchStoredFiles } from '../../../client/stack/stored-files.js';
import type { DeployCalls, PatchedFile, StackUpload } from '../../protocol/deploy.js';
import { checkBasis } from '../actions/basis.js';
import { withoutCancellation } from '../context.js';
import { defineQuery, nameSchema, type CallHandlerMap, type InputSchema } from '../call-handler.js';
import { listMirroredStackServices } from '../stacks/services.js';
import { packUpload } from './archive.js';
import { findUndoneEdit, identifyStoredFiles, toEditableStack } from './edit.js';
import { prepareDeploy } from './prepare.js';
import { readStack, readValidStack } from './read-stack.js';

const {
  page_upload_bytes_max: BYTES_MAX,
  page_upload_files_max: FILES_MAX,
  page_upload_entries_max: ENTRIES_MAX,
} = limits;

const pathSchema = v.pipe(v.string(), v.nonEmpty(), v.maxLength(limits.page_path_max));
const pathsSchema = v.exactOptional(v.pipe(v.array(pathSchema), v.maxLength(ENTRIES_MAX)));
const fileSchema = v.object({
  path: pathSchema,
  data: v.string(),
  original: v.exactOptional(v.nullable(v.string())),
  isTruncated: v.exactOptional(v.literal(true)),
});
const filesSchema = v.pipe(
  v.array(fileSchema),
  v.maxLength(ENTRIES_MAX),
  v.check(
    (files) => files.reduce((sum, { data }) => sum + Buffer.byteLength(data, 'base64'), 0) <= BYTES_MAX,
    `they have more than ${BYTES_MAX} bytes`,
  ),
);
const uploadFields = {
  folders: pathsSchema,
  deleted: pathsSchema,
  deletedFromDisk: v.exactOptional(filesSchema),
  isCheckout: v.exactOptional(v.literal(true)),
  files: filesSchema,
  compose: v.pipe(v.array(pathSchema), v.nonEmpty(), v.maxLength(FILES_MAX)),
  variables: v.pipe(v.string(), v.maxLength(limits.stack_files_bytes_max)),
  name: v.pipe(v.string(), v.maxLength(512), v.trim()),
  base: v.exactOptional(v.pipe(v.string(), v.maxLength(1_024))),
};
const uploadSchema: InputSchema<StackUpload> = v.object(uploadFields);
const patchedFileSchema = v.object({ path: pathSchema, before: v.nullable(v.string()), after: v.nullable(v.string()) });
const patchSchema = v.object({
  ...uploadFields,
  earlier: v.exactOptional(v.pipe(v.array(patchedFileSchema), v.maxLength(ENTRIES_MAX))),
});
const deployFields = {
  upload: uploadSchema,
  prune: v.boolean(),
  rollbackOnFailure: v.boolean(),
  skipBackup: v.exactOptional(v.boolean()),
  rehearse: v.exactOptional(v.boolean()),
};

const toPatchedFile = ({ path, before, after }: FileEdit): PatchedFile => ({
  path,
  before: before?.toString('base64') ?? null,
  after: after?.toString('base64') ?? null,
});

const fromPatchedFile = ({ path, before, after }: PatchedFile): FileEdit => ({
  path,
  before: before === null ? undefined : Buffer.from(before, 'base64'),
  after: after === null ? undefined : Buffer.from(after, 'base64'),
});

export const deployHandlers: CallHandlerMap<DeployCalls> = {
  'deploy.stored': defineQuery(
    'deploy',
    v.object({ stack: nameSchema, revision: v.exactOptional(v.pipe(v.number(), v.safeInteger(), v.minValue(1))) }),
    async ({ stack, revision = 0 }, context) => {
      const { mirror, call } = context;
      const [stored, { revisions }] = await Promise.all([
        fetchStoredFiles(context, stack, { revision }),
        fetchStackHistory(context, stack, { withServices: false }),
        mirror.waitUntilLoaded(call.signal),
      ]);
      const undone = findUndoneEdit(revisions);
      return {
        stored: stored ? toEditableStack(stored, listMirroredStackServices(stack, mirror.state)) : null,
        ...(undone && { undone }),
      };
    },
  ),
  'deploy.archive': defineQuery('deploy', uploadSchema, async (upload, context) => {
    // The download also rescues a draft that cannot be deployed, such as that of a removed stack.
    const read = await readStack(upload, context, { withMountedFiles: true }).catch(ignoreSwarmError);
    return { data: (await packUpload(upload, read)).toString('base64') };
  }),
  'deploy.patch': defineQuery('deploy', patchSchema, async ({ earlier = [], ...upload }, context) => {
    const { edited, storedFiles } = await readValidStack(upload, context);
    if (!storedFiles) return { text: '', warnings: [], files: [], isContinuation: false };
    const { record, content } = edited;
    const { text, warnings, edits } = createStackPatch(record, content, { edits: earlier.map(fromPatchedFile) });
    const isContinuation = earlier.length > 0 && text !== createStackPatch(record, content).text;
    if (identifyStoredFiles(storedFiles) !== upload.base)
      warnings.unshift('the stack has got other files since you opened these. The patch undoes that change');
    if (!edited.isRecordComplete)
      warnings.push(
        'the patch lacks the edits that are already deployed, since their originals are not stored. Download the files instead',
      );
    return { text, warnings, files: edits.map(toPatchedFile), isContinuation };
  }),
  'deploy.check': defineQuery(
    'deploy',
    uploadSchema,
    async (request, context) => (await readStack(request, context, { withMountedFiles: false })).checked,
  ),
  'deploy.plan': defineQuery(
    'deploy',
    v.object(deployFields),
    async (request, context) => (await prepareDeploy(request, context)).plan,
  ),
  'deploy.run': {
    role: 'deploy',
    request: v.object({ ...deployFields, basis: v.string() }),
    async serve(request, tabContext, channel) {
      const context = withoutCancellation(tabContext);
      const { plan, planned } = await prepareDeploy(request, context);
      checkBasis(plan, request.basis);
      const { revision } = await deploy(context, planned, { ...request, ...plan.consent }, (progress) => {
        // The user has already seen these warnings in the plan.
        if (progress.type === 'checked' || progress.type === 'orphans') return;
        for (const line of formatDeployProgress(progress)) channel.write({ line });
      });
      const { stack } = planned.plan;
      const stored = planned.stackFiles && (await fetchStoredFiles(context, stack));
      const base = stored ? identifyStoredFiles(stored) : '';
      channel.write({ stored: { stack, revision: revision?.number ?? 0, base } });
    },
  },
};
