/** The warnings of a plan about the stack's files: what the deploy cannot store, or does not apply. */
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { formatShortList } from '../../lib/short-list.js';
import { matchesImageReference } from '../../model/image/reference.js';
import { STACK_IMAGE_LABEL } from '../../model/labels.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import type { ServiceSpec } from '../../proto/types.js';
import { toPortablePath } from '../../stackfiles/capture.js';
import { listPlannedSpecs, type DeployPlan } from '../../stackfiles/plan/operations.js';
import { getPreDeployTarget } from '../../stackfiles/plan/pre-deploy.js';

/** `stackFiles` is undefined if they are too large. */
export function listUnstoredFileWarnings(stackFiles: StackFiles | undefined): Warning[] {
  const limit = `a deploy stores at most ${formatBytes(limits.stack_files_bytes_max)} in ${limits.page_upload_files_max} files`;
  if (!stackFiles)
    return [
      createWarning(
        'stack_files_not_stored',
        `the stack's files will not be stored, since ${limit}. Keep your own copy: the web UI cannot show them`,
      ),
    ];
  const configs = Object.entries(stackFiles.omitted_contents).flatMap(([key, path]) =>
    key.startsWith('configs.') && key.endsWith('.file') ? toPortablePath(stackFiles.folder, path) : [],
  );
  return configs.length > 0
    ? [
        createWarning(
          'configs_not_stored',
          `the web UI will not show ${formatShortList([...new Set(configs)])}, since ${limit}`,
        ),
      ]
    : [];
}

/** Whether the service runs another image than its stack file names, as after `swarm service update --image`. */
export function hasOtherImageThanFile({ labels, task_template }: ServiceSpec): boolean {
  const inFile = labels[STACK_IMAGE_LABEL];
  return Boolean(inFile) && !matchesImageReference(task_template.container_spec.image, inFile ?? '');
}

export const listKeptImageWarnings = (plan: DeployPlan): Warning[] =>
  listPlannedSpecs(plan)
    .filter((spec) => hasOtherImageThanFile(spec) && getPreDeployTarget(spec) === undefined)
    .map(({ name, labels, task_template }) =>
      createWarning(
        'image_set_outside_file',
        `${name} keeps the image ${task_template.container_spec.image}, which was set outside the file. ` +
          `To get the file's ${labels[STACK_IMAGE_LABEL]}, deploy with "--resolve-image always"`,
      ),
    );
