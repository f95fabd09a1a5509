package node

import (
	"fmt"
	"muster/edge/secret"
	"os"
)

// Secrets of the cluster as they are now: a file of them may change while the node runs.
func (c *Config) Secrets() ([]string, error) {
	if c.ClusterSecretFile != "" {
		return secretsIn(c.ClusterSecretFile)
	}
	return c.ClusterSecret, checkSecrets(c.ClusterSecret)
}

// secretsIn reads a cluster-secret-file.
func secretsIn(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cluster-secret-file: %w", err)
	}
	secrets, _ := secret.Lines(string(text), func(part string) bool { return len(part) >= minSecret })
	if len(secrets) == 0 {
		return nil, fmt.Errorf("cluster-secret-file: %s holds no secret; write one a line", file)
	}
	return secrets, checkSecrets(secrets)
}

func checkSecrets(secrets []string) error {
	for _, s := range secrets {
		if err := secret.Check(s); err != nil {
			return fmt.Errorf("cluster-secret: %w; write %d or more random bytes, such as from `openssl rand "+
				"-base64 32`", err, minSecret)
		}
		if n := len(s); n < minSecret {
			return fmt.Errorf("cluster-secret: %d bytes are too short; write %d or more random ones without commas, "+
				"such as from `openssl rand -base64 32`", n, minSecret)
		}
	}
	return nil
}
