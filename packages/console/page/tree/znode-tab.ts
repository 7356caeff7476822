import { Store } from '../store';

export const znodeTabs = ['Data', 'Children', 'ACL', 'History'] as const;
export type ZnodeTab = (typeof znodeTabs)[number];

/** The selected tab of the znode view. It stays selected when the user opens another znode. */
export const znodeTab = new Store<ZnodeTab>('Data');
