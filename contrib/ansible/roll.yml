# Restarts or upgrades the servers and Sentinels of Redis or Valkey, one host after the other:
#
#   ansible-playbook -i INVENTORY roll.yml                      restarts them
#   ansible-playbook -i INVENTORY roll.yml -e version=8.0.6     upgrades them; run again, it skips the hosts that are done
#
# Masters leave a host first, it stops only while that is safe, and the next host's turn comes when all on this one is
# proved ready. Any other answer ends the playbook.
#
# redoubt runs where ansible-playbook does, and reads the passwords from its environment (REDISCLI_AUTH,
# REDOUBT_SENTINEL_AUTH). The host's name in the inventory, or its ansible_host, is one that its servers announce.
- name: Find the hosts that have masters
  hosts: redis
  gather_facts: false
  any_errors_fatal: true
  vars: &settings
    redoubt: redoubt
    # Members of each deployment, on two hosts or more. Of a set without Sentinels name every server.
    targets: [10.0.0.1:26379, 10.0.0.2:26379]
    # What is run on each host. Debian's packages restart their services when they are upgraded.
    restart_command: >-
      {{ 'apt-get update && apt-get install -y --only-upgrade redis-server redis-sentinel' if version is defined
         else 'systemctl restart redis-server redis-sentinel' }}
    # Standalone replication needs try (CONFIG REWRITE saves the new roles) or never (you correct replicaof before the
    # restart). Read "Configuration files" in docs/data-loss.md first.
    rewrite_config: ""
    rewrite_option: "{{ ['--rewrite-config', rewrite_config] if rewrite_config else [] }}"
    # How long to wait until a host may stop, and until its servers are in sync again.
    within_seconds: 900
    # false: a warning ends the playbook too. Then it needs five Sentinels, and two replicas for each master.
    accept_less_safety: true
    # In a delegated task a bare ansible_host is that of localhost.
    host: "{{ hostvars[inventory_hostname].ansible_host | default(inventory_hostname) }}"
    to: "{{ ['--to', version | string] if version is defined else [] }}"
  tasks:
    - name: Look at the host
      ansible.builtin.command:
        argv: "{{ [redoubt, '--ok-to-stop', host, '--format', 'json'] + to + targets }}"
      delegate_to: localhost
      throttle: 1
      register: look
      check_mode: false
      changed_when: false
      failed_when: look.rc not in [0, 1, 2]

    - name: Hosts without masters go first, so that masters move to servers that are done
      ansible.builtin.group_by:
        key: "{{ 'roll_last' if 'master' in (look.stdout | from_json).reasons | map(attribute='kind') else 'roll_first' }}"
      changed_when: false

- name: Restart the hosts, one after the other
  hosts: roll_first:roll_last
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  vars: *settings
  tasks:
    - name: Look whether the host runs the version already
      ansible.builtin.command:
        argv: "{{ [redoubt, '--wait-ready', host, '--within', '5'] + to + targets }}"
      delegate_to: localhost
      register: done
      check_mode: false
      changed_when: false
      failed_when: done.rc not in [0, 2, 3]
      when: version is defined

    - name: Report the restart that check mode omits
      ansible.builtin.debug:
        msg: "{{ host }} would be drained and restarted"
      changed_when: true
      when: ansible_check_mode and (version is not defined or done.rc != 0)

    - name: Restart the host
      when: not ansible_check_mode and (version is not defined or done.rc != 0)
      block:
        - name: Move every master off the host
          ansible.builtin.command:
            argv: "{{ [redoubt, '--drain', host, '--yes'] + rewrite_option + targets }}"
          delegate_to: localhost
          register: drained
          changed_when: "'  moved: ' in drained.stdout"

        - name: Wait until it may stop
          ansible.builtin.command:
            argv: "{{ [redoubt, '--ok-to-stop', host, '--within', within_seconds | string] + rewrite_option + to + targets }}"
          delegate_to: localhost
          register: gate
          changed_when: false
          failed_when: gate.rc not in ([0, 1] if accept_less_safety | bool else [0])

        - name: Show the warnings
          ansible.builtin.debug:
            msg: "{{ gate.stdout_lines }}"

        - name: Note the time
          ansible.builtin.set_fact:
            since: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"

        - name: Restart its servers
          ansible.builtin.shell: "{{ restart_command }}"
          become: true
          changed_when: true

        - name: Wait until they are ready
          ansible.builtin.command:
            argv: "{{ [redoubt, '--wait-ready', host, '--since', since, '--within', within_seconds | string] + to + targets }}"
          delegate_to: localhost
          changed_when: false
