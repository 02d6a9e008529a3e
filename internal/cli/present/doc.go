// Package present shows results in the ways that `run` shares with the commands that read an archive: as an
// answer on the terminal ([AnswerStyle]), as chart files ([WritePictures]), as a report's directory
// ([WriteReport]) and in the web UI ([StartWebUI]).
package present
