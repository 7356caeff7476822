import { driverPrograms } from '../driver-programs';
import { commandObjects, startCommandService } from './command-service';
import { libraryObjects, startLibraryService } from './library-service';
import type { Service } from './service';
import type { Account, Stage } from './stage';

export interface ServiceKind {
  readonly name: string;
  readonly objects: readonly string[];
  readonly start: (stage: Stage, account: Account, root: string) => Promise<Service>;
}

/** Returns one kind of service per client, and one for the `grove` command, which counts as part of the TypeScript client. */
export function serviceKinds(detectsRaces = true): ServiceKind[] {
  const libraries = driverPrograms(detectsRaces).map((program): ServiceKind => ({
    name: program.name,
    objects: Object.keys(libraryObjects),
    start: (stage, account, root) => startLibraryService(stage, program, account, root),
  }));
  const commands = { name: 'commands', objects: Object.keys(commandObjects), start: startCommandService };
  return libraries.some(({ name }) => name === 'typescript') ? [...libraries, commands] : libraries;
}
