import { digestIdentity, type Acl } from '@grove/typescript';
import { button, caseTimeoutMs, markup, type TreeFixture } from './tree-fixture';

const anyone = (rights: number): Acl => ({ rights, identity: { scheme: 'world', id: 'anyone' } });

export function aclCases(fixture: TreeFixture): void {
  const dialog = () => fixture.page.getByRole('dialog');
  const entry = (position: number) => dialog().getByRole('group', { name: `Entry ${position}` });
  const edit = async (path: string, acl: readonly Acl[]): Promise<void> => {
    await fixture.client.create(path, Buffer.alloc(0), { acl });
    await fixture.open(path);
    await fixture.page.getByRole('tab', { name: 'ACL' }).click();
    await button(fixture.page, 'Edit ACL').click();
  };
  const add = async (position: number, scheme: string, id: string): Promise<void> => {
    await button(dialog(), 'Add entry').click();
    await entry(position).getByLabel('Scheme').selectOption(scheme);
    await entry(position).getByLabel('ID').fill(id);
  };
  const aclOf = async (path: string): Promise<readonly Acl[]> => {
    await fixture.client.sync();
    return (await fixture.client.getAcl(path)).acl;
  };

  test(
    'edits an ACL, and shows the error of the server at the invalid entry',
    async () => {
      await edit('/acl', [anyone(31)]);
      await add(2, 'digest', markup);
      await entry(2).getByLabel('Password').fill('secret');
      await add(3, 'ip', '10.0.0.300');
      await button(dialog(), 'Save').click();
      await entry(3).getByRole('alert').getByText('10.0.0.300 is not an IP address or CIDR range').waitFor();
      expect(await dialog().getByRole('alert').count()).toBe(1);
      expect(await aclOf('/acl')).toEqual([anyone(31)]);
      await button(entry(3), 'Remove').click();
      await button(dialog(), 'Save').click();
      await fixture.page.getByRole('table', { name: 'ACL entries' }).getByText(`User ${markup}`).waitFor();
      expect(await aclOf('/acl')).toEqual([anyone(31), { rights: 1, identity: digestIdentity(markup, 'secret') }]);
    },
    caseTimeoutMs,
  );

  test(
    'warns before a lockout, and does not overwrite a concurrent change unasked',
    async () => {
      await edit('/lockout', [anyone(31)]);
      await entry(1).getByLabel('Admin').uncheck();
      await fixture.client.setAcl('/lockout', [anyone(17)]);
      await button(dialog(), 'Save').click();
      await dialog().getByText('This ACL may lock you out.').waitFor();
      await button(dialog(), 'Save anyway').click();
      await dialog().getByRole('table', { name: 'Current ACL' }).getByText('read, admin').waitFor();
      expect(await aclOf('/lockout')).toEqual([anyone(17)]);
      await button(dialog(), 'Overwrite with yours').click();
      await button(dialog(), 'Save anyway').click();
      await dialog().waitFor({ state: 'detached' });
      expect(await aclOf('/lockout')).toEqual([anyone(15)]);
    },
    caseTimeoutMs,
  );

  test(
    'renaming the user of a digest entry requires the password',
    async () => {
      await edit('/renamed', [anyone(31), { rights: 1, identity: digestIdentity('bob', 'secret') }]);
      await entry(2).getByLabel('ID').fill(digestIdentity('bob', 'secret').id.replace('bob', 'ann'));
      await button(dialog(), 'Save').click();
      await entry(2).getByRole('alert').getByText('would match nobody').waitFor();
      await entry(2).getByLabel('Password').fill('secret');
      await button(dialog(), 'Save').click();
      await dialog().waitFor({ state: 'detached' });
      expect(await aclOf('/renamed')).toEqual([anyone(31), { rights: 1, identity: digestIdentity('ann', 'secret') }]);
    },
    caseTimeoutMs,
  );

  test(
    'does not save a masked password hash',
    async () => {
      await edit('/masked', [anyone(1), { rights: 31, identity: digestIdentity('bob', 'secret') }]);
      await entry(1).getByLabel('Write').check();
      await button(dialog(), 'Save').click();
      await entry(2).getByRole('alert').getByText('masked').waitFor();
    },
    caseTimeoutMs,
  );
}
