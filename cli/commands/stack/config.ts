import { Option } from 'commander';
import { renderConfig } from '../../../stackfiles/render.js';
import { formatOption } from '../../flags/scripting.js';
import { exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import { addFileOptions, readStack, type FileOptions } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  const says = 'Skip interpolation and output only merged config';
  addFileOptions(command)
    .addOption(new Option('--skip-interpolation', says))
    .addOption(formatOption('Format of the output', 'yaml'))
    .action(
      app.action<FileOptions & { format?: string }>(async (_, options) => {
        const { project } = await readStack(app.io, options);
        app.io.out(exact(renderConfig(project, options.format)));
      }),
    );
};
