/** `swarm ui token`: the earlier spelling of `swarm access add --ui`. */
import { ROLE_HELP, addStackFlags } from '../access/rights.js';
import {
  createUrlOption,
  DEFAULT_SIGN_IN_LIFETIME,
  printSignInLink,
  type SignInOptions,
} from '../access/sign-in-link.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addStackFlags(command)
    .argument('<name>', 'who signs in with it, such as "ana". The timeline shows this name')
    .requiredOption('--role <role>', ROLE_HELP)
    .option(
      '--expires <duration>',
      'How long the sign-in lasts, such as 12h or 7d, and 90d at most',
      DEFAULT_SIGN_IN_LIFETIME,
    )
    .addOption(createUrlOption())
    .action(app.action<SignInOptions>(([name = ''], options) => printSignInLink(app, name, options)));
};
