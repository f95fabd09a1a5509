//go:build history

package history

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"
	"github.com/prometheus/procfs"

	"muster/test/testkit"
)

// maxExtraMemory is what a location may need beyond a file, whatever the size: buffers for a part, and for encryption.
const maxExtraMemory = 128e6

// useLocation compares scheduled, encrypted backups in a bucket with a backup to a file. It restores source, which it
// deletes, to a standalone node, so that each way starts from the same data and a new process.
func (c *campaign) useLocation(source backup) {
	s3, dir := testkit.StartS3(c.t), c.t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	key, err := age.GenerateHybridIdentity()
	c.must(err)
	c.must(os.WriteFile(path("key"), []byte(key.String()), 0o600))
	c.must(os.WriteFile(path("yaml"), fmt.Appendf(nil,
		"backup-location: %s/history\nbackup-access-key: %s\nbackup-secret-key: %s\nbackup-recipient: [%s]\n",
		s3.URL, testkit.S3AccessKey, testkit.S3SecretKey, key.Recipient()), 0o600))
	fromFile := c.peakOfCommand("restore", source.file, "--data", path("copy"))
	c.must(os.Remove(source.file))

	server, _, api := testkit.Serve(c.t, "--data", path("copy"))
	took := c.run("backup", path("manual"), "--api", api)
	manual := c.peakOfServer(server)
	c.report("a backup to a file took %v; the server's peak memory was %s", took, megabytes(manual))
	c.must(os.Remove(path("manual")))

	server, _, _ = testkit.Serve(c.t, "--data", path("copy"), "--config", path("yaml"), "--backup-interval", "1s")
	server.Timeout = time.Hour
	c.report("scheduled: %s", server.WaitLine("-full.backup.age"))
	c.report("scheduled: %s", server.WaitLine("-after-"))
	scheduled := c.peakOfServer(server)
	c.must(os.RemoveAll(path("copy")))
	c.report("with scheduled backups, the server's peak memory was %s", megabytes(scheduled))
	c.expectBelow("memory of a scheduled backup / limit", float64(scheduled)/float64(manual+maxExtraMemory), 1)

	fromBucket := c.peakOfCommand("restore", "--config", path("yaml"), "--identity", path("key"), "--data", path("new"))
	c.report("peak memory of a restore: %s from a file, %s from the bucket", megabytes(fromFile), megabytes(fromBucket))
	c.expectBelow("memory of that restore / limit", float64(fromBucket)/float64(fromFile+maxExtraMemory), 1)
	server, _, api = testkit.Serve(c.t, "--data", path("new"), "--log-level", "warn")
	c.compare(source.want, &client{apis: []string{api}})
	server.Kill()
	c.must(os.RemoveAll(path("new")))
}

// peakOfServer kills a server, and returns its peak resident memory in bytes.
func (c *campaign) peakOfServer(p *testkit.Process) int64 {
	defer p.Kill()
	proc, err := procfs.NewProc(p.Cmd.Process.Pid)
	c.must(err)
	status, err := proc.NewStatus()
	c.must(err)
	return int64(status.VmHWM)
}

// peakOfCommand runs a command that must succeed, and returns its peak resident memory in bytes.
func (c *campaign) peakOfCommand(args ...string) int64 {
	p := testkit.Start(c.t, args...)
	var peak uint64
	proc, err := procfs.NewProc(p.Cmd.Process.Pid)
	c.must(err)
	for tick := time.Tick(20 * time.Millisecond); ; <-tick { // the exit status would include the parent's memory
		status, err := proc.NewStatus()
		if err != nil || status.VmHWM == 0 {
			break
		}
		peak = status.VmHWM
	}
	if p.Wait() != 0 {
		c.t.Fatalf("muster %s: %s", args[0], p.Output())
	}
	return int64(peak)
}
