/**
 * `swarm stack config`: prints the Compose project that results from merging the stack files and interpolating their
 * variables.
 */
import { Option } from 'commander';
import { renderConfig } from '../../../stackfiles/render.js';
import { createFormatOption } from '../../flags/scripting.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { addFileOptions, readStack, type StackFileFlags } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  const description = 'Skip interpolation and output only merged config';
  addFileOptions(command)
    .addOption(new Option('--skip-interpolation', description))
    .addOption(createFormatOption('Format of the output', 'yaml'))
    .action(
      app.action<StackFileFlags & { format?: string }>(async (_, options) => {
        const { project } = await readStack(app.io, options);
        app.io.out(toRawOutput(renderConfig(project, options.format)));
      }),
    );
};
